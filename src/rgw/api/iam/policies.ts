// IAM's operations on the inline policies, attached policies and permissions boundaries of users, roles and groups.

import type { XmlNode } from '../../http/xml/mod.ts'
import { detached, policiesOf } from '../../storage/identities/attachments.ts'
import { checkPolicy, type NameValue, POLICIES_MAX, policySize } from '../../storage/identities/records.ts'
import type { ServiceOperations } from './call.ts'
import { GROUP, type IdentityType, onExisting, ROLE, USER } from './entities.ts'
import { boundaryIn, pathAndName, readPolicy } from './policy-catalogue.ts'
import { isBelow, limitExceeded, noSuchEntity, PAGING, page } from './responses.ts'

export const ATTACHED_MAX = 20

const without = (policies: readonly NameValue[], name: string): NameValue[] => policies.filter((policy) => policy.name !== name)
const totalSize = (policies: readonly NameValue[]): number => policies.reduce((sum, { value }) => sum + policySize(value), 0)

function operationsOf(of: IdentityType): ServiceOperations {
  const { type, parameter: field } = of
  const needs = onExisting(of)
  return {
    [`Put${type}Policy`]: {
      takes: [field, 'PolicyName', 'PolicyDocument'],
      needs,
      async run(call) {
        const [name, value] = [call.input.required('PolicyName'), call.input.required('PolicyDocument')]
        const tooLarge = limitExceeded(
          `The inline policies of a ${type.toLowerCase()} can have at most ${POLICIES_MAX} characters in total.`,
        )
        if (policySize(value) > POLICIES_MAX) throw tooLarge
        checkPolicy(value, 'identity')
        await of.update(call, ({ policies: before }) => {
          const policies = [...without(before, name), { name, value }]
          // Policies that an earlier release stored above the limit can still be replaced by smaller ones.
          if (totalSize(policies) > Math.max(POLICIES_MAX, totalSize(before))) throw tooLarge
          return { policies }
        })
        return undefined
      },
    },
    [`Get${type}Policy`]: {
      takes: [field, 'PolicyName'],
      needs,
      async run(call) {
        const name = call.input.required('PolicyName')
        const identity = await of.read(call)
        const found = identity.policies.find((policy) => policy.name === name)
        if (!found) throw noSuchEntity('policy', name)
        return { [field]: identity.name, PolicyName: name, PolicyDocument: encodeURIComponent(found.value) }
      },
    },
    [`List${type}Policies`]: {
      takes: [field, ...PAGING],
      needs,
      async run(call) {
        const names = (await of.read(call)).policies.map(({ name }) => name).sort()
        return page(call, 'PolicyNames', names, String, String)
      },
    },
    [`Delete${type}Policy`]: {
      takes: [field, 'PolicyName'],
      needs,
      async run(call) {
        const name = call.input.required('PolicyName')
        await of.update(call, ({ policies }) => {
          if (!policies.some((policy) => policy.name === name)) throw noSuchEntity('policy', name)
          return { policies: without(policies, name) }
        })
        return undefined
      },
    },
    [`Attach${type}Policy`]: {
      takes: [field, 'PolicyArn'],
      needs,
      async run(call) {
        const { arn } = await readPolicy(call, call.input.required('PolicyArn'))
        await of.update(call, ({ attached }) => {
          if (attached.includes(arn)) return {}
          if (attached.length >= ATTACHED_MAX) throw limitExceeded(`Cannot exceed quota for PoliciesPer${type}: ${ATTACHED_MAX}`)
          return { attached: [...attached, arn] }
        })
        return undefined
      },
    },
    [`Detach${type}Policy`]: {
      takes: [field, 'PolicyArn'],
      needs,
      async run(call) {
        const arn = call.input.required('PolicyArn')
        await of.update(call, (holder) => {
          if (!policiesOf(holder).includes(arn)) throw noSuchEntity('policy', arn)
          return detached(holder, arn)
        })
        return undefined
      },
    },
    [`ListAttached${type}Policies`]: {
      takes: [field, 'PathPrefix', ...PAGING],
      needs,
      async run(call) {
        const below = policiesOf(await of.read(call)).filter((arn) => isBelow(call, pathAndName(arn)))
        return page(call, 'AttachedPolicies', below, String, (arn) => ({ PolicyName: pathAndName(arn).name, PolicyArn: arn }))
      },
    },
  }
}

export const boundaryNode = (arn: string | undefined): XmlNode | undefined =>
  arn === undefined ? undefined : { PermissionsBoundaryType: 'Policy', PermissionsBoundaryArn: arn }

const boundaryOperations = (of: IdentityType): ServiceOperations => ({
  [`Put${of.type}PermissionsBoundary`]: {
    takes: [of.parameter, 'PermissionsBoundary'],
    needs: onExisting(of),
    async run(call) {
      const boundary = await boundaryIn(call)
      await of.update(call, () => ({ boundary }))
      return undefined
    },
  },
  [`Delete${of.type}PermissionsBoundary`]: {
    takes: [of.parameter],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, () => ({ boundary: undefined }))),
  },
})

export const policyOperations: ServiceOperations = {
  ...operationsOf(USER),
  ...operationsOf(ROLE),
  ...operationsOf(GROUP),
  ...boundaryOperations(USER),
  ...boundaryOperations(ROLE),
}
