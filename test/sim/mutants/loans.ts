// Mutants of leased reads and staged uploads.
import { type Mutant, where } from './plant.ts'

const mutant = where({ workload: 'loans' })

export const loansMutants: readonly Mutant[] = [
  mutant('a loan does not keep its blocks from being reused', 'src/store/block/leases.ts', 'if (this.has(block)) {', 'if (false) {'),
  mutant('a loan is read without verification', 'src/librados/local/loan.ts', 'found[i] !== this.#sums[from + i]', 'false'),
  mutant('a loan is committed although the PG has a replica', 'src/osd/pg/ops.ts', 'this.#pg.core.actingBackfill.length === 1 && ', ''),
  mutant('a loan is not renewed', 'src/osd/clients/loans.ts', 'if (loan) loan.idleTicks = 0', ''),
  mutant('a loan ends with an orderly restart', 'src/osd/daemon/start.ts', 'daemon.loans.takeFrom(leftLoans, store)', ''),
  mutant('a loan cannot be read through its OSD', 'src/librados/local/loan.ts', 'this.#askOsd(from, blocks)', 'false'),
  mutant('a loan never expires', 'src/osd/daemon/daemon.ts', 'this.loans.tick()', ''),
]
