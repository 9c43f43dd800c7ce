// Calls of radosgw's Admin Operations API: their parameters, and the JSON documents of quotas.
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateValue } from '../mutate/text.ts'
import { startGateway } from './gateway.ts'
import { type Keys, type Request, request } from './request.ts'

const OPERATOR: Keys = { accessKey: 'FUZZOPERATOR', secretKey: 'operator' }
const ID = '111122223333'
const quota = { enabled: true, check_on_raw: false, max_size: 1024, max_size_kb: 1, max_objects: -1 }
const calls: readonly (readonly [line: string, document?: object])[] = [
  [`POST account?id=${ID}&name=acme&email=a@b&max-users=5&max-buckets=-1`],
  [`PUT account?quota&id=${ID}&quota-type=account&max-size=1000&enabled=true`],
  ['PUT user?uid=alice&display-name=Alice&user-caps=usage=read,write;info=*&op-mask=read,write&max-buckets=5&access-key=a&secret-key=b'],
  [`PUT user?uid=carol&display-name=Carol&account-id=${ID}&account-root=true&path=/a/&default-placement=default-placement`],
  ['PUT user?uid=dave&tenant=t&display-name=Dave&email=d@b&suspended=1'],
  ['POST user?uid=alice&email=c@d&generate-key=false&max-buckets=-1'],
  ['PUT user?uid=alice&subuser=alice:s&access=read&key-type=swift&secret-key=s'],
  ['PUT user?key&uid=alice&access-key=a&active=false'],
  ['DELETE user?caps&uid=alice&user-caps=usage=read'],
  ['PUT user?quota&uid=alice&quota-type=user', quota],
  ['PUT user?quota&uid=alice', { user_quota: quota, bucket_quota: quota }],
  ['GET user?access-key=a&stats=true'],
  ['GET bucket?uid=alice&stats=true&max-entries=1&marker=a'],
  ['GET bucket?policy&bucket=BUCKET&object=key'],
  ['PUT bucket?bucket=second&uid=alice&new-bucket-name=second'],
  ['PUT bucket?quota&bucket=second&max-size-kb=1&max-objects=2'],
  ['POST ratelimit?ratelimit-scope=bucket&bucket=second&max-read-ops=1&enabled=true'],
  ['GET usage?uid=alice&bucket=second&start=2020-01-01+10:00:00&end=1900000000&categories=put_obj,get_obj'],
  ['GET metadata/user?key=alice'],
  ['GET metadata?key=bucket:second'],
]
const valid = ([line, document]: (typeof calls)[number]): Request =>
  request(line.replace(' ', ' /admin/'), {}, JSON.stringify(document) ?? '')
const words = ['__proto__', '$', 't$dave', 'oidc$', '/', 't/second', ':', ID, '<none>', '9007199254740991', '-1', 'swift']

export const target: Target<Request> = async (harness) => {
  const gateway = await startGateway(harness)
  await gateway.rgw.users.create({ uid: 'operator', displayName: 'operator', admin: true, ...OPERATOR })
  for (const call of calls) await gateway.must(gateway.s3(valid(call), OPERATOR))
  return {
    ...gateway,
    send: async (input) => (await gateway.s3(input, OPERATOR)).ok,
    generate(draw) {
      const call = draw.pick(calls)
      const input = valid(call)
      if (call[1] && draw.chance(0.8)) return { ...input, body: mutateJson(draw, call[1], { words }) }
      return {
        ...input,
        query: input.query.map(([name, value]) => [name, draw.chance(0.3) ? mutateValue(draw, value, { words, max: 5000 }) : value]),
      }
    },
  }
}
