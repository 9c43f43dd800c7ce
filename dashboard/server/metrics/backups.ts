// Metrics of the latest backup to each target.
import { backupStatuses } from '../../../src/backup/status.ts'
import type { Scrape } from './scrape.ts'

export async function scrapeBackups(scrape: Scrape): Promise<void> {
  for (const { repository, target, state, latest } of (await scrape.from('backups', backupStatuses)) ?? []) {
    const labels = { repository, target }
    const seconds = latest ? Date.parse(latest.started) / 1000 : 0
    scrape.out.gauge('sepiola_backup_timestamp_seconds', 'Start time of the latest complete backup, or 0', labels, seconds)
    scrape.out.gauge('sepiola_backup_failed', 'Whether the latest attempt ended with an error', labels, Number(state === 'failed'))
  }
}
