// `ceph osd pool autoscale-status`: compares each pool's PG count with the autoscaler's recommendation.
import { answer } from '../../common/command-output.ts'
import type { Command } from '../../common/service.ts'
import { bytesText, textTable } from '../../common/text.ts'
import { autoscaleMode, biasOf, isBulk, optionOf, poolTargets } from '../../osdmap/autoscale.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { mapOf } from '../args.ts'

export function autoscaleCommand(osdmap: OsdMapService, pgmap: PgMapService): Command {
  return {
    prefix: 'osd pool autoscale-status',
    description: 'show the current and the recommended number of PGs of each pool',
    args: [],
    permission: 'r',
    run: (request, context) => {
      const rows = poolTargets(mapOf(osdmap), pgmap, context)
      const json = rows.map(({ pool, root, rate, used, actualRatio, targetRatio, ratio, ideal, final, now, adjust }) => ({
        pool_id: pool.id,
        pool_name: pool.name,
        crush_root_id: root.id,
        pg_autoscale_mode: autoscaleMode(pool),
        pg_num_target: now,
        logical_used: used,
        target_bytes: optionOf(pool, 'target_size_bytes'),
        raw_used_rate: rate,
        subtree_capacity: root.capacity,
        actual_raw_used: used * rate,
        raw_used: Math.max(used, optionOf(pool, 'target_size_bytes')) * rate,
        actual_capacity_ratio: actualRatio,
        capacity_ratio: ratio,
        target_ratio: optionOf(pool, 'target_size_ratio'),
        effective_target_ratio: targetRatio,
        pg_num_ideal: Math.floor(ideal),
        pg_num_final: final,
        would_adjust: adjust,
        bias: biasOf(pool),
        bulk: isBulk(pool),
      }))
      return answer(request, json, () =>
        textTable(
          [
            { head: 'POOL' },
            ...[
              'SIZE',
              'TARGET SIZE',
              'RATE',
              'RAW CAPACITY',
              'RATIO',
              'TARGET RATIO',
              'EFFECTIVE RATIO',
              'BIAS',
              'PG_NUM',
              'NEW PG_NUM',
            ].map((head) => ({ head, align: 'right' as const, headAlign: 'right' as const })),
            { head: 'AUTOSCALE' },
            { head: 'BULK' },
          ],
          rows.map(({ pool, root, rate, used, sizeRatio, targetRatio, final, now, adjust }) => [
            pool.name,
            bytesText(used),
            optionOf(pool, 'target_size_bytes') > 0 ? bytesText(optionOf(pool, 'target_size_bytes')) : '',
            rate.toFixed(1),
            bytesText(root.capacity),
            sizeRatio.toFixed(4),
            ...[optionOf(pool, 'target_size_ratio'), targetRatio].map((ratio) => (ratio > 0 ? ratio.toFixed(4) : '')),
            biasOf(pool).toFixed(1),
            String(now),
            adjust ? String(final) : '',
            autoscaleMode(pool),
            isBulk(pool) ? 'True' : 'False',
          ]),
        ),
      )
    },
  }
}
