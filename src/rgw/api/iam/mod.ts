// The IAM, STS and SNS APIs, served on the S3 endpoint. Every call follows the same steps: find the operation, decode its parameters, check
// its permissions, and run it.

import { quote } from '../../access/policies/policy-error.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { RequestNotes } from '../../http/notes.ts'
import type { S3Response } from '../../http/response.ts'
import { permitIam } from '../../service/identities/permissions/iam.ts'
import { accountOperations } from './account.ts'
import { questionOf } from './authorize.ts'
import { answerOf, errorOf, type ServiceCall, type ServiceOperation, type ServiceRequest } from './call.ts'
import { groupOperations } from './groups.ts'
import { decodeInput } from './input.ts'
import { managedPolicyOperations } from './managed-policies.ts'
import { policyOperations } from './policies.ts'
import { providerOperations } from './providers.ts'
import { roleOperations } from './roles.ts'
import { serviceModels } from './service-models.ts'
import type { Shape } from './shape.ts'
import { snsOperations } from './sns.ts'
import { stsOperations } from './sts.ts'
import { userOperations } from './users.ts'

type Service = keyof typeof serviceModels
const namespaceOf = (service: Service): string => `https://${service}.amazonaws.com/doc/${serviceModels[service].version}/`
export const STS = namespaceOf('sts')

export interface ServedOperation extends ServiceOperation {
  readonly service: Service
  readonly shape: Shape
}

const served = (service: Service, operations: Readonly<Record<string, ServiceOperation>>): [string, ServedOperation][] =>
  Object.entries(operations).map(([name, operation]) => {
    // GetTopic is Ceph's, and has the input of GetTopicAttributes.
    const shape = serviceModels[service].operations[name === 'GetTopic' ? 'GetTopicAttributes' : name] as Shape
    return [name, { ...operation, service, shape }]
  })

/** The operations by the value of the Action parameter. */
export const servedOperations: ReadonlyMap<string, ServedOperation> = new Map([
  ...served('iam', { ...userOperations, ...roleOperations, ...groupOperations, ...accountOperations }),
  ...served('iam', { ...policyOperations, ...managedPolicyOperations, ...providerOperations }),
  ...served('sts', stsOperations),
  ...served('sns', snsOperations),
])

/** Serves a call. @throws internal errors of the gateway. */
export async function serveCall({ params, ...request }: ServiceRequest, notes: RequestNotes): Promise<S3Response> {
  const [named, versioned] = ['Action', 'Version'].map((wanted) => params.find(([key]) => key === wanted))
  const [name, version] = [named?.[1] ?? '', versioned?.[1]]
  const operation = servedOperations.get(name)
  const namespace = namespaceOf(operation?.service ?? 'iam')
  Object.assign(notes, { api: operation?.service ?? 'iam', name: operation && name, parameters: params })
  try {
    if (!operation || (version !== undefined && version !== serviceModels[operation.service].version))
      throw new ServiceError('InvalidAction', `Could not find operation ${quote(name)} for version ${quote(version ?? '')}`)
    if (request.requester.uid === undefined && name !== 'AssumeRoleWithWebIdentity')
      throw new ServiceError('MissingAuthenticationToken', 'The request is not signed. Sign it with an access key.', 403)
    const rest = params.filter((param) => param !== named && param !== versioned)
    const call: ServiceCall = { ...request, notes, grant: undefined, input: decodeInput(name, operation.shape, operation.takes, rest) }
    for (const permission of await operation.needs(call, `${operation.service}:${name}`)) permitIam(call, questionOf(call, permission))
    return answerOf(name, namespace, request.id, await operation.run(call))
  } catch (error) {
    return errorOf(error, namespace, request.id, notes)
  }
}
