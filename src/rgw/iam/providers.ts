// IAM's operations on OpenID Connect providers.
import { PROVIDER_ARN } from '../access/principals.ts'
import { providerArn, providerName, providerNameIn } from '../identity/providers.ts'
import { listOf, type ServiceOperation, type ServiceOperations } from './call.ts'
import { creating, onList, tagsNode, time, withNewTags } from './entities.ts'

const ARN = 'OpenIDConnectProviderArn'

const needs: ServiceOperation['needs'] = async ({ input, store }, action) => {
  const provider = await store.providers.find(input.required(ARN))
  return [[action, { arn: `${PROVIDER_ARN}${providerNameIn(input.required(ARN))}`, tags: provider?.tags }]]
}

export const providerOperations: ServiceOperations = {
  CreateOpenIDConnectProvider: {
    takes: ['Url', 'ClientIDList', 'ThumbprintList', 'Tags'],
    needs: async (call, action) => creating(call, action, { arn: providerArn({ url: call.input.required('Url') }) }),
    async run(call) {
      const { input, store } = call
      const [clientIds, thumbprints] = [input.list('ClientIDList'), input.list('ThumbprintList')]
      const provider = await store.providers.create({ url: input.required('Url'), clientIds, thumbprints, tags: withNewTags(call) })
      return { [ARN]: providerArn(provider), Tags: tagsNode(provider.tags) }
    },
  },
  GetOpenIDConnectProvider: {
    takes: [ARN],
    needs,
    async run({ input, store }) {
      const { url, clientIds, thumbprints, createdMs, tags } = await store.providers.info(input.required(ARN))
      const lists = { ClientIDList: listOf(clientIds), ThumbprintList: listOf(thumbprints) }
      return { Url: providerName(url), ...lists, CreateDate: time(createdMs), Tags: tagsNode(tags) }
    },
  },
  ListOpenIDConnectProviders: {
    takes: [],
    needs: onList(PROVIDER_ARN),
    run: async ({ store }) => ({
      OpenIDConnectProviderList: listOf((await store.providers.list()).map((provider) => ({ Arn: providerArn(provider) }))),
    }),
  },
  DeleteOpenIDConnectProvider: {
    takes: [ARN],
    needs,
    run: async ({ input, store }) => void (await store.providers.remove(input.required(ARN))),
  },
}
