// IAM's operations on the inline and attached policies of users and roles.
import { managedPolicy } from '../access/identity.ts'
import { checkPolicy, POLICIES_MAX, policySize } from '../identity/roles.ts'
import type { NameValue } from '../identity/users.ts'
import type { ServiceOperations } from './call.ts'
import { type IdentityType, limitExceeded, noSuchEntity, onExisting, PAGING, page, ROLE, USER } from './entities.ts'

const without = (policies: readonly NameValue[], name: string): NameValue[] => policies.filter((policy) => policy.name !== name)
const totalSize = (policies: readonly NameValue[]): number => policies.reduce((sum, { value }) => sum + policySize(value), 0)

function operationsOf(of: IdentityType): ServiceOperations {
  const { type } = of
  const field = `${type}Name`
  const needs = onExisting(of)
  return {
    [`Put${type}Policy`]: {
      takes: [field, 'PolicyName', 'PolicyDocument'],
      needs,
      async run(call) {
        const [name, value] = [call.input.required('PolicyName'), call.input.required('PolicyDocument')]
        const tooLarge = limitExceeded(`The inline policies of a user or role can have at most ${POLICIES_MAX} characters in total.`)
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
        const found = (await of.read(call)).policies.find((policy) => policy.name === name)
        if (!found) throw noSuchEntity('policy', name)
        return { [field]: of.nameIn(call), PolicyName: name, PolicyDocument: encodeURIComponent(found.value) }
      },
    },
    [`List${type}Policies`]: {
      takes: [field, ...PAGING],
      needs,
      async run(call) {
        const names = (await of.read(call)).policies.map(({ name }) => name)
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
        const arn = call.input.required('PolicyArn')
        if (managedPolicy(arn) === undefined) throw noSuchEntity('policy', arn)
        await of.update(call, ({ attached }) => ({ attached: [...attached.filter((one) => one !== arn), arn] }))
        return undefined
      },
    },
    [`Detach${type}Policy`]: {
      takes: [field, 'PolicyArn'],
      needs,
      async run(call) {
        const arn = call.input.required('PolicyArn')
        await of.update(call, ({ attached }) => {
          if (!attached.includes(arn)) throw noSuchEntity('policy', arn)
          return { attached: attached.filter((one) => one !== arn) }
        })
        return undefined
      },
    },
    [`ListAttached${type}Policies`]: {
      takes: [field, 'PathPrefix', ...PAGING],
      needs,
      async run(call) {
        const { attached } = await of.read(call)
        // Every managed policy here has the path '/'.
        const below = (call.input.text('PathPrefix') ?? '/') === '/' ? attached : []
        return page(call, 'AttachedPolicies', below, String, (arn) => ({ PolicyName: arn.split('/').at(-1) ?? '', PolicyArn: arn }))
      },
    },
  }
}

export const policyOperations: ServiceOperations = { ...operationsOf(USER), ...operationsOf(ROLE) }
