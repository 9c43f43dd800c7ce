// The deliberate differences that belong to no generator. draw.ts and run.ts keep the harmful operations from Ceph.
export const OTHER_DIFFERENCES: readonly { subject: string; difference: string; reason: string }[] = [
  {
    subject: '`cas`, `rgw`',
    difference: 'Every method fails with EOPNOTSUPP',
    reason: "Sepiola's classes of these names are for native clients. They have other inputs and another stored format",
  },
  {
    subject: 'Every class',
    difference: 'A write with `RETURNVEC` whose output exceeds 64 bytes fails with EOVERFLOW and has no effect',
    reason: 'Ceph also fails, but keeps the change in its cached record of the object. The next write may abort its OSD',
  },
  {
    subject: 'Every class',
    difference: 'A method may list omap keys after an earlier step has created the object',
    reason: "Ceph's OSD aborts",
  },
  {
    subject: 'Every class',
    difference: 'A method that reads data after an earlier step has written data gets the stored data',
    reason: 'Ceph checks the stored data against the new digest, and takes the object for damaged',
  },
  {
    subject: 'Every class',
    difference: 'An operation that removes, creates and again removes an object leaves nothing',
    reason: "Ceph's store keeps the old object",
  },
]
