// Everyday commands of mc, in independent scenarios. Each line is one command, whose words are separated by single spaces. The alias `m`
// is the root user, and the other aliases are in `credentials`. A line that starts with `!` must fail.

export const credentials: Readonly<Record<string, string>> = {
  m: 'operator:operator-secret',
  wrong: 'operator:another-secret',
  alice: 'alice:alice-secret',
  bob: 'bob:bob-secret',
  carol: 'carol:carol-secret',
  app: 'app-key:app-secret',
  own: 'own-key:own-secret',
}

const policy = (...Statement: object[]): string => JSON.stringify({ Version: '2012-10-17', Statement })
export const files: Readonly<Record<string, string>> = {
  'a.txt': 'first\nsecond\nthird\n',
  'b.txt': 'another text\n',
  'big.txt': 'x'.repeat(20_000),
  'table.csv': 'name,size\nsmall,1\nlarge,9\n',
  'tree/one.txt': '1',
  'tree/sub/two.log': '22',
  'tree/sub/ü+%.txt': '333',
  'team.json': policy({ Effect: 'Allow', Action: ['s3:*'], Resource: ['arn:aws:s3:::team/*'] }),
  'read.json': policy({ Effect: 'Allow', Action: ['s3:GetObject', 's3:ListBucket'], Resource: ['arn:aws:s3:::keys/*'] }),
  'helpdesk.json': policy({ Effect: 'Allow', Action: ['admin:GetUser', 'admin:GetGroup', 'admin:ListGroups'] }),
  'typo.json': policy({ Effect: 'Allow', Action: ['s3:GetObjekt'], Resource: ['arn:aws:s3:::*'] }),
}

/** The deliberate differences (docs/reference/minio-compatibility.md), with what Sepiola's output must contain instead. */
export const differences: Readonly<Record<string, string>> = {
  '! mb m/data': '"status":"success"',
  '! cp big.txt m/site/': 'QuotaExceeded',
  '! ls alice/team/': 'UserSuspended',
  'admin accesskey ls carol --self': '"accountStatus":"off","impliedPolicy":true,"accessKey":"own-key"',
}

export const scenarios: Readonly<Record<string, string>> = {
  objects: `
    ready m
    mb m/data
    ! mb m/data
    mb --ignore-existing m/data
    ! mb m/x
    ! ls wrong/data
    cp a.txt m/data/
    cp --attr Color=blue;Cache-Control=no-cache --tags kind=text b.txt m/data/dir/b.txt
    cp m/data/a.txt m/data/copy.txt
    cp m/data/a.txt out/a.txt
    ! cp m/data/missing out/missing
    cp --checksum CRC32C --storage-class REDUCED_REDUNDANCY a.txt m/data/checked.txt
    put b.txt m/data/put.txt
    get m/data/put.txt out/put.txt
    mv m/data/copy.txt m/data/moved.txt
    cat m/data/a.txt
    cat --offset 6 m/data/a.txt
    head -n 1 m/data/a.txt
    pipe m/data/piped
    stat m/data/dir/b.txt
    ! stat m/data/missing
    ls m/data
    ls --recursive --summarize m/data
    ls --incomplete m/data
    ! ls m/missing
    du m/data
    find m/data --name *.txt --larger 15B
    find m/data --tags kind=text
    find m/data --metadata X-Amz-Meta-Color=blue
    tag set m/data/a.txt one=1&two=2
    tag list m/data/a.txt
    tag remove m/data/a.txt
    share download --expire 1h m/data/a.txt
    share upload --expire 1h m/data/upload
    cp table.csv m/data/
    sql --query select\u00a0name\u00a0from\u00a0S3Object m/data/table.csv
    mirror tree m/data/tree
    diff tree m/data/tree
    tree --files m/data/tree
    mirror m/data/tree out/tree
    ! mirror m/data/tree m/missing
    rm m/data/tree/one.txt
    diff tree m/data/tree
    mirror --overwrite --remove tree/sub m/data/tree
    ! rm m/data/missing
    rm --recursive --force m/data/tree
    ! rb m/data
    rb --force m/data`,
  versions: `
    mb m/history
    version info m/history
    version enable m/history
    cp a.txt m/history/doc
    cp b.txt m/history/doc
    rm m/history/doc
    ls --versions m/history
    undo m/history/doc
    undo m/history/doc
    cat m/history/doc
    du --versions m/history
    version suspend m/history
    version info m/history
    rm --recursive --versions --force m/history
    rb m/history
    mb --with-lock m/locked
    cp a.txt m/locked/doc
    legalhold set m/locked/doc
    legalhold info m/locked/doc
    ! rm --versions --force m/locked/doc
    legalhold clear m/locked/doc
    retention set governance 1d m/locked/doc
    retention info m/locked/doc
    retention clear m/locked/doc
    retention set --default governance 30d m/locked
    retention info --default m/locked
    cp a.txt m/locked/kept
    rm --versions --force --bypass m/locked/kept`,
  settings: `
    mb m/site
    cp a.txt m/site/public/a.txt
    anonymous get m/site
    anonymous set download m/site/public
    anonymous list m/site
    anonymous links --recursive m/site
    cat nobody/site/public/a.txt
    ! cp a.txt nobody/site/public/b.txt
    anonymous set public m/site
    anonymous get m/site
    cp a.txt nobody/site/b.txt
    anonymous set none m/site
    tag set m/site team=web
    tag list m/site
    tag remove m/site
    ! ilm rule ls m/site
    ilm rule add --expire-days 30 --prefix logs/ m/site
    ilm rule add --noncurrent-expire-days 7 --expire-delete-marker m/site
    ilm rule export m/site
    ilm rule rm --all --force m/site
    ! encrypt info m/site
    encrypt set sse-s3 m/site
    encrypt info m/site
    cp a.txt m/site/secret
    cat m/site/secret
    encrypt clear m/site
    event add m/site arn:minio:sqs::HOOK:webhook --suffix .jpg
    ! event add m/site arn:minio:sqs::HOOK:webhook --suffix .jpg
    event add --ignore-existing m/site arn:minio:sqs::HOOK:webhook --suffix .jpg
    ! event add m/site arn:minio:sqs::OTHER:webhook --event put
    event ls m/site
    event rm --force m/site
    quota info m/site
    quota set m/site --size 10KiB
    quota info m/site
    ! cp big.txt m/site/
    quota clear m/site
    cp big.txt m/site/
    ! quota info m/missing`,
  identities: `
    admin user add m alice alice-secret
    admin user add m bob bob-secret
    ! admin user add m eve short
    ! admin user add m operator other-secret
    mb m/team m/private
    ! ls alice/team
    admin policy create m team team.json
    admin policy create m helpdesk helpdesk.json
    ! admin policy create m typo typo.json
    admin policy info m team
    admin policy info m readonly
    admin policy attach m team --user alice
    admin policy attach m team --user alice
    ! admin policy attach m missing --user alice
    cp a.txt alice/team/
    ls alice
    ls alice/team
    ! ls alice/private
    ! admin user info alice bob
    admin group add m staff alice bob
    admin policy attach m helpdesk --group staff
    admin user info bob alice
    admin group ls bob
    admin group info m staff
    admin user ls m
    admin user policy m alice
    admin policy entities m --user bob --user alice --policy helpdesk
    ! admin policy rm m team
    admin group disable m staff
    ! admin group ls bob
    admin group enable m staff
    ! admin group rm m staff
    admin group rm m staff alice bob
    admin group rm m staff
    admin user disable m alice
    ! ls alice/team/
    admin user enable m alice
    admin policy detach m team --user alice
    admin policy rm m team
    admin user rm m bob
    ! admin user info m bob
    admin user add m carol carol-secret
    admin policy attach m readwrite --user carol
    mb carol/keys
    cp a.txt carol/keys/
    admin user svcacct add m carol --access-key app-key --secret-key app-secret --policy read.json --name app --description reads
    admin user svcacct info m app-key
    admin user svcacct ls m carol
    cat app/keys/a.txt
    ! cp a.txt app/keys/b.txt
    admin accesskey create carol --access-key own-key --secret-key own-secret
    ! admin accesskey create carol alice --access-key other-key --secret-key other-secret
    cp a.txt own/keys/b.txt
    admin accesskey disable m own-key
    ! ls own/keys
    admin accesskey rm carol app-key
    admin accesskey edit m own-key --description spare
    admin accesskey ls carol --self
    admin user svcacct rm m own-key
    ! admin user svcacct info m own-key`,
}
