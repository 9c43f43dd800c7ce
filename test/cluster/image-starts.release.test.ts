// Testcontainers' stock modules for MinIO on a busy machine. They wait only for /minio/health/live, and the first request must then succeed.
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Engine, IMAGE, whyNoEngine } from '../support/containers/engine.ts'
import { root } from '../support/program.ts'

const STARTS = 20
const SUPPORT = join(root, 'test/support/containers')
const PYTHON = join(root, '.tmp/clients/testcontainers/bin/python')

describe.skipIf(await whyNoEngine())(`with every core busy, ${STARTS} containers serve their first request`, () => {
  let engine: Engine
  let burners: Worker[] = []
  beforeAll(async () => {
    engine = new Engine()
    await engine.start()
    // The two tests, which run concurrently, use the last core.
    burners = Array.from({ length: availableParallelism() - 1 }, () => new Worker('for (;;);', { eval: true }))
  })
  afterAll(() => Promise.all([engine.stop(), ...burners.map((burner) => burner.terminate())]))

  /** The program prints the size of the object that it has stored in each container. */
  const check = async (...program: string[]): Promise<void> =>
    expect(await engine.ok(...program, IMAGE, String(STARTS))).toBe('4\n'.repeat(STARTS))

  test.concurrent('from Node', () => check(process.execPath, join(SUPPORT, 'testcontainers.ts'), 'starts'))
  test.skipIf(!existsSync(PYTHON)).concurrent('from Python', () => check(PYTHON, join(SUPPORT, 'stock-starts.py')))
})
