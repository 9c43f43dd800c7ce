// `node scripts/verify-vectors.ts DIR`: prints the differences from Ceph's output, and then the numbers of checked files and differing
// lines. It exits with 1 if any line differs. vectors.ts describes the contents of DIR.
import { verifyVectors } from './vectors.ts'

const dir = process.argv[2]
if (!dir) {
  console.error('usage: verify-vectors.ts DIR')
  process.exit(2)
}
const { files, differing } = verifyVectors(dir, console.log)
console.log(`${files} files checked, ${differing} differing lines`)
process.exit(differing === 0 && files > 0 ? 0 : 1)
