// `ceph osd pool autoscale-status`: compares each pool's PG count with the autoscaler's recommendation.
import { answer } from '../../common/command-output.ts'
import type { Command } from '../../common/service.ts'
import { bytesText, textTable } from '../../common/text.ts'
import { autoscaleMode, poolTarget } from '../../osdmap/autoscale.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { mapOf } from '../args.ts'

export function autoscaleCommand(osdmap: OsdMapService, pgmap: PgMapService): Command {
  return {
    prefix: 'osd pool autoscale-status',
    description: 'show the current and the recommended number of PGs of each pool',
    args: [],
    permission: 'r',
    run: (request) => {
      const map = mapOf(osdmap)
      const rows = [...map.pools.values()].map((pool) => ({ pool, ...poolTarget(map, pgmap, pool) }))
      const json = rows.map(({ pool, root, rate, used, ratio, ideal, final, now, adjust }) => ({
        pool_id: pool.id,
        pool_name: pool.name,
        crush_root_id: root.id,
        pg_autoscale_mode: autoscaleMode(pool),
        pg_num_target: now,
        logical_used: used,
        target_bytes: 0,
        raw_used_rate: rate,
        subtree_capacity: root.capacity,
        actual_raw_used: used * rate,
        raw_used: used * rate,
        actual_capacity_ratio: ratio,
        capacity_ratio: ratio,
        target_ratio: 0,
        effective_target_ratio: 0,
        pg_num_ideal: Math.floor(ideal),
        pg_num_final: final,
        would_adjust: adjust,
        bias: 1,
        bulk: false,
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
          rows.map(({ pool, root, rate, used, ratio, final, now, adjust }) => [
            pool.name,
            bytesText(used),
            '',
            rate.toFixed(1),
            bytesText(root.capacity),
            ratio.toFixed(4),
            '',
            '',
            '1.0',
            String(now),
            adjust ? String(final) : '',
            autoscaleMode(pool),
            'False',
          ]),
        ),
      )
    },
  }
}
