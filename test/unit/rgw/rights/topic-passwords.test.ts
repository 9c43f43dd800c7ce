// The password in a topic's endpoint is a credential, which only the callers that can change the topic may see.
import { expect, test } from 'vitest'
import { addAccount, addUser, setPolicy } from '../accounts/harness.ts'
import { startFixture } from '../harness.ts'
import { allow, call, must, type Params, textOf } from '../iam/harness.ts'

const RED = '111111111111'

test.each(['user:hunter2', 'hunter2'])('a reader of topics does not see the secret in %s@', async (secret) => {
  const fixture = await startFixture()
  try {
    const root = await addAccount(fixture, RED)
    const reader = await addUser(fixture, 'reader', { accountId: RED })
    await setPolicy(fixture, `${RED}-reader`, allow(['sns:Get*', 'sns:List*']))
    const endpoint = { 'Attributes.entry.1.key': 'push-endpoint', 'Attributes.entry.1.value': `http://${secret}@127.0.0.1:1/hook` }
    const TopicArn = textOf(await must(call(fixture, 'CreateTopic', { Name: 'hook', ...endpoint }, root)), 'TopicArn')
    for (const action of ['ListTopics', 'GetTopic', 'GetTopicAttributes']) {
      const params: Params = action === 'ListTopics' ? {} : { TopicArn }
      expect((await must(call(fixture, action, params, root))).body).toContain(`${secret}@`)
      const { body } = await must(call(fixture, action, params, reader))
      expect(body).toContain('****@127.0.0.1:1/hook')
      expect(body).not.toContain('hunter2')
    }
  } finally {
    await fixture.stop()
  }
})
