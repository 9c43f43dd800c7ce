// `radosgw-admin` commands that Ceph users type from habit. Each either exists or prints the alternative.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { cephTool } from '../../../src/cli/ceph/tool.ts'
import { findCommand, namesOf, unsupportedCommand } from '../../../src/cli/common/tool.ts'
import { rgwTool, rgwWords } from '../../../src/cli/rgw/tool.ts'
import { instead } from '../../../src/cli/rgw/unsupported.ts'
import { run } from './run-offline.ts'

const commands = readFileSync(join(import.meta.dirname, '../../corpus/rgw/radosgw-admin-commands.txt'), 'utf8')
  .trim()
  .split('\n')

test('every command that radosgw-admin has is one here, or leads to one', () => {
  const lost = commands.filter((name) => {
    const words = name.split(' ')
    return !unsupportedCommand(rgwTool, words) && findCommand(rgwTool, words)?.args.length !== 0
  })
  expect(lost).toEqual([])
})

test('no sentence stands in the way of a command, and each names commands that are there', () => {
  const usages = namesOf(rgwTool)
  for (const [name, sentence] of Object.entries(instead)) {
    expect(
      usages.filter((usage) => `${usage} `.startsWith(`${name} `)),
      name,
    ).toEqual([])
    expect(sentence, name).toMatch(/^[a-z']/)
    expect(sentence.length, name).toBeLessThan(140)
    for (const [, command] of sentence.matchAll(/'sepiola ([a-z][a-z -]*?)(?: (?:--?[a-z]|[A-Z])[^']*)?'/g)) {
      const words = (command as string).split(' ')
      expect(
        words[0] === 'rados' || (findCommand(rgwTool, words) ?? findCommand(cephTool, words)) !== undefined,
        `${name}: ${command}`,
      ).toBe(true)
    }
  }
})

test("none of ceph's words mean something of the gateway's", () => {
  const first = new Set([...namesOf(cephTool), ...Object.keys(cephTool.instead ?? {})].map((name) => name.split(' ')[0] as string))
  expect([...rgwWords].filter((word) => first.has(word))).toEqual([])
})

describe('typed as they are', () => {
  test.each<[line: string, code: number, said: RegExp]>([
    ['radosgw-admin quota set --uid a --max-size 1G', 2, /--quota-scope is required/],
    ['radosgw-admin global quota set --max-size 1G', 95, /^sepiola: 'radosgw-admin global quota': default quotas are not supported/],
    ['quota set --quota-scope=user --uid=a --max-size -1 --max-objects -1', 1, /no cluster in/],
    ['ratelimit get --ratelimit-scope user --bucket a', 95, /only buckets have rate limits/],
    ['bucket link --bucket a --uid a --account-id 1', 2, /--uid cannot be used with --account-id/],
    ['subuser create --uid a --subuser a:swift --access full --key-type swift', 1, /no cluster in/],
    ['usage show --show-log-sum no', 2, /invalid value 'no' for --show-log-sum/],
    ['caps add --uid a --caps users=read', 1, /no cluster in/],
    ['lc reshard fix', 95, /stores its own rules/],
    ['bucket reshard --bucket a --num-shards 23', 95, /bucket limit check/],
    ['bucket sync status --bucket a', 95, /multisite replication is not supported/],
    ['sync status', 95, /multisite replication is not supported/],
    ['realm get-default', 95, /realms and periods are not supported/],
    ['radosgw-admin log list', 95, /DIR\/log/],
    ['radosgw-admin pools list', 95, /zone get/],
    ['role list --tenant default', 95, /--tenant: this flag applies only to/],
    ['key create --uid a --key-type swift', 2, /a Swift key requires --subuser/],
    ['key create --uid a --key-type ssh', 2, /invalid value 'ssh' for --key-type: expected s3 or swift/],
    ['radosgw-admin', 2, /missing command; 'sepiola help radosgw-admin' lists the commands/],
    ['radosgw-admin usr list', 2, /did you mean 'radosgw-admin user l/],
    ['radosgw-admin frobnicate', 2, /'sepiola help radosgw-admin' lists the commands/],
    ['user', 2, /'user' requires a subcommand: create, info, ls/],
    ['user crate --uid a', 2, /did you mean 'user create'/],
    ['bucket remove --bucket a', 2, /did you mean 'bucket rm'/],
    ['object lst', 2, /'object/],
    ['zone lst', 2, /did you mean 'zone list'/],
    ['user create --uid a', 2, /--display-name is required; usage: sepiola user create --uid UID/],
    ['user info', 2, /--uid is required; usage: sepiola user info --uid UID/],
    ['bucket rm', 2, /--bucket is required/],
    ['bucket rm a', 2, /unexpected argument 'a'/],
    ['bucket rm --bucket a --purge-object', 2, /did you mean '--purge-objects'/],
    ['object rm --bucket a --object -x', 2, /--object requires a value; if the value begins with a dash, write --object=-VALUE$/],
    ['metadata get', 2, /missing argument/],
    ['user create --uid a --display-name A --max-buckets=-2', 2, /invalid value '-2' for --max-buckets: expected an integer/],
    // As far as a stopped cluster lets them.
    ['radosgw-admin --id admin user list', 1, /no cluster in/],
    ['user list', 1, /no cluster in/],
    ['buckets list', 1, /no cluster in/],
    ['bucket link --bucket a --bucket_id=1 --uid a', 1, /no cluster in/],
    ['metadata get --metadata-key=user:a', 1, /no cluster in/],
    ['user create --uid a --display-name A --gen-access-key --gen-secret --key-type=s3 --tenant=', 1, /no cluster in/],
    ['gc process --include-all', 1, /no cluster in/],
  ])('%s', async (line, code, said) => {
    const ran = await run(line)
    expect(ran.said).toMatch(said)
    expect(ran.code).toBe(code)
  })
  test.each([
    ['help user', /user create --uid UID/],
    ['help radosgw-admin', /radosgw-admin COMMAND/],
    ['help bucket rm', /--purge-objects {2}also delete the bucket.s objects/],
    ['help zone', /zone get/],
    ['help mfa', /^mfa: multi-factor authentication is not supported/],
    ['user help create', /^usage: sepiola user create/],
    ['radosgw-admin user create --help', /^usage: sepiola user create/],
  ])('%s', async (line, said) => expect((await run(line)).said).toMatch(said))
})
