// The SNS operations that radosgw supports, which manage the topics of bucket notifications.
import { SepiolaError } from '../../base/mod.ts'
import { isCode } from '../common/errors.ts'
import { ServiceError } from '../common/service-error.ts'
import { checkAttributes } from '../events/mod.ts'
import { isOwnedBy, type Topic, topicArn, topicOfArn } from '../events/topics.ts'
import { uniqueIdOf } from '../identity/users.ts'
import type { XmlNode } from '../xml/mod.ts'
import type { Permission, ServiceCall, ServiceOperation, ServiceOperations } from './call.ts'

/** @throws ServiceError. */
function nameIn({ input }: ServiceCall): string {
  const name = topicOfArn(input.required('TopicArn'))
  if (name === undefined) throw new ServiceError('InvalidParameter', 'Invalid parameter: TopicArn')
  return name
}

const notAuthorized = ({ user }: ServiceCall, name: string): ServiceError =>
  new ServiceError(
    'AuthorizationError',
    `User: ${user.uid} is not authorized to use ${topicArn(name)}, because the topic belongs to another user`,
    403,
  )

/** The topic that the call names, if it is the caller's or the caller is an admin. @throws ServiceError. */
async function findTopic(call: ServiceCall): Promise<Topic | undefined> {
  const topic = await call.store.events.topics.read(nameIn(call))
  if (topic && !isOwnedBy(topic, call.user) && !call.requester.admin) throw notAuthorized(call, topic.name)
  return topic
}
async function topicOf(call: ServiceCall): Promise<Topic> {
  const topic = await findTopic(call)
  if (!topic) throw new ServiceError('NotFound', 'Topic does not exist', 404)
  return topic
}

async function put(call: ServiceCall, topic: Pick<Topic, 'name' | 'owner' | 'ownerId'>, attributes: Topic['attributes']): Promise<void> {
  try {
    await call.store.events.topics.put(topic.name, topic.owner, checked(attributes), topic.ownerId)
  } catch (error) {
    throw isCode(error, 'EPERM') ? notAuthorized(call, topic.name) : error
  }
}

function checked(attributes: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  try {
    checkAttributes(attributes)
  } catch (error) {
    throw error instanceof SepiolaError ? new ServiceError('InvalidParameter', error.message) : error
  }
  return attributes
}

const endpointOf = ({ name, attributes }: Topic): Record<string, string | boolean> => ({
  EndpointAddress: attributes.get('push-endpoint') ?? '',
  EndpointArgs: [...attributes].map(([key, value]) => `${key}=${value}`).join('&'),
  EndpointTopic: name,
  HasStoredSecret: /^https?:\/\/[^/]*@/i.test(attributes.get('push-endpoint') ?? ''),
  Persistent: true,
})
const shownTopic = (topic: Topic): XmlNode => ({
  User: topic.owner,
  Name: topic.name,
  EndPoint: endpointOf(topic),
  TopicArn: topicArn(topic.name),
  OpaqueData: topic.attributes.get('OpaqueData') ?? '',
})

const needs: ServiceOperation['needs'] = async (call, action) => {
  const name = nameIn(call)
  return [[action, { arn: topicArn(name), owner: (await call.store.events.topics.read(name))?.owner }]]
}

export const snsOperations: ServiceOperations = {
  CreateTopic: {
    takes: ['Name', 'Attributes'],
    /** As with Ceph's gateway, it replaces the attributes of an existing topic. That needs the permission to set them. */
    async needs({ input, store, user }, action) {
      const name = input.required('Name')
      if (!/^[\w-]{1,256}$/.test(name)) throw new ServiceError('InvalidParameter', 'Invalid parameter: Topic Name')
      const [topic, attributes] = [await store.events.topics.read(name), input.map('Attributes')]
      const isChange =
        topic &&
        isOwnedBy(topic, user) &&
        (topic.attributes.size !== attributes.size || [...attributes].some(([key, value]) => topic.attributes.get(key) !== value))
      return (isChange ? [action, 'sns:SetTopicAttributes'] : [action]).map((one): Permission => [one, { arn: topicArn(name) }])
    },
    async run(call) {
      const { input, user } = call
      const name = input.required('Name')
      const existing = await call.store.events.topics.find(name)
      if (existing && !isOwnedBy(existing, user)) throw notAuthorized(call, name)
      await put(call, { name, owner: user.uid, ownerId: uniqueIdOf(user) }, input.map('Attributes'))
      return { TopicArn: topicArn(name) }
    },
  },
  ListTopics: {
    takes: ['NextToken'],
    needs: async (_call, action) => [[action, { arn: '*', alias: topicArn('*') }]],
    async run({ input, store, user, requester }) {
      if (input.text('NextToken'))
        throw new ServiceError(
          'InvalidParameter',
          'Invalid parameter: NextToken: omit it, because ListTopics returns all topics in one response',
        )
      const own = (await store.events.topics.all()).filter((topic) => isOwnedBy(topic, user) || requester.admin)
      return { Topics: { member: own.map(shownTopic) } }
    },
  },
  GetTopic: {
    takes: ['TopicArn'],
    /** Ceph's older form of GetTopicAttributes, which returns the same information. */
    needs: async (call, action) => [...(await needs(call, action)), ...(await needs(call, 'sns:GetTopicAttributes'))],
    run: async (call) => ({ Topic: shownTopic(await topicOf(call)) }),
  },
  GetTopicAttributes: {
    takes: ['TopicArn'],
    needs,
    async run(call) {
      const topic = await topicOf(call)
      const { User, Name, TopicArn, OpaqueData } = shownTopic(topic) as Record<string, string>
      const DisplayName = topic.attributes.get('DisplayName') ?? ''
      const attributes = { User, Name, EndPoint: JSON.stringify(endpointOf(topic)), TopicArn, OpaqueData, DisplayName }
      return { Attributes: { entry: Object.entries(attributes).map(([key, value]) => ({ key, value })) } }
    },
  },
  SetTopicAttributes: {
    takes: ['TopicArn', 'AttributeName', 'AttributeValue'],
    needs,
    async run(call) {
      const { input } = call
      const topic = await topicOf(call)
      await put(call, topic, new Map([...topic.attributes, [input.required('AttributeName'), input.text('AttributeValue') ?? '']]))
      return undefined
    },
  },
  DeleteTopic: {
    takes: ['TopicArn'],
    needs,
    async run(call) {
      const topic = await findTopic(call)
      // Deleting a topic that does not exist succeeds.
      if (topic) await call.store.events.topics.remove(topic.name)
      return undefined
    },
  },
}
