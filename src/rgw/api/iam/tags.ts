// IAM's operations on the tags of users, roles, managed policies and identity providers.
import { ServiceError } from '../../common/service-error.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import type { NameValue } from '../../storage/identities/records.ts'
import { listOf, type ServiceCall, type ServiceOperations } from './call.ts'
import { type EntityType, onExisting } from './entities.ts'
import { limitExceeded, PAGING, page } from './responses.ts'

export const TAGS_MAX = 50

export const tagNode = ({ name, value }: NameValue): XmlNode => ({ Key: name, Value: value })
export const tagsNode = (tags: readonly NameValue[] = []): XmlNode | undefined => (tags.length > 0 ? listOf(tags.map(tagNode)) : undefined)

/** IAM's tag keys are case-insensitive. */
function withoutTags(tags: readonly NameValue[], names: readonly string[]): NameValue[] {
  const removed = new Set(names.map((name) => name.toLowerCase()))
  return tags.filter(({ name }) => !removed.has(name.toLowerCase()))
}
const pairOf = ({ name, value }: NameValue): string => `${name}\n${value}`
/** Merges the call's tags into the existing tags. @param isMultivalued whether a key can have several values. @throws ServiceError. */
export function withNewTags({ input }: ServiceCall, before: readonly NameValue[] = [], isMultivalued = false): NameValue[] {
  const added = input.tags
  const names = added.map(({ name }) => name.toLowerCase())
  if (names.some((name) => name.startsWith('aws:')))
    throw new ServiceError('InvalidInput', "A tag key cannot start with 'aws:', which is reserved.")
  if (new Set(isMultivalued ? added.map(pairOf) : names).size < names.length)
    throw new ServiceError('InvalidInput', 'Duplicate tag keys found. Please note that Tag keys are case insensitive.')
  const tags = [...withoutTags(before, names), ...added]
  if (tags.length > TAGS_MAX) throw limitExceeded(`The request would exceed the limit of ${TAGS_MAX} tags for a resource.`)
  return tags
}

type Tagged = { readonly tags?: readonly NameValue[] | undefined }
export const tagOperations = <E extends Tagged>(of: EntityType<Tagged, E>, isMultivalued?: (entity: E) => boolean): ServiceOperations => ({
  [`Tag${of.type}`]: {
    takes: [of.parameter, 'Tags'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, (entity) => ({ tags: withNewTags(call, entity.tags, isMultivalued?.(entity)) }))),
  },
  [`Untag${of.type}`]: {
    takes: [of.parameter, 'TagKeys'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, ({ tags = [] }) => ({ tags: withoutTags(tags, call.input.list('TagKeys')) }))),
  },
  [`List${of.type}Tags`]: {
    takes: [of.parameter, ...PAGING],
    needs: onExisting(of),
    run: async (call) => page(call, 'Tags', (await of.read(call)).tags ?? [], pairOf, tagNode),
  },
})
