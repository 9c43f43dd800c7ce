// The rights of an S3 user in the shown folder, which decide what the page offers.
import { signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import type { Right, Rights } from '../../../../contract/rights.ts'
import { get, Loaded, session, useFetched } from '../../../kit/mod.ts'
import { changes } from '../../item.ts'

/** Undefined if the rights cannot be read. Everything is then offered, and each request reports its own error. */
const rights = signal<Rights>()

interface Props {
  /** Absent for the list of buckets. */
  readonly bucket?: string
  readonly prefix: string
  readonly children: ComponentChildren
}

export const can = (...needed: Right[]): boolean =>
  !session.value?.s3User || needed.every((right) => rights.value?.allowed.includes(right) ?? true)
export const namedFolders = (): readonly string[] => rights.value?.folders ?? []

function Limited({ bucket, prefix, children }: Props) {
  async function load(signal: AbortSignal): Promise<true> {
    const asking = get<Rights>('browse/buckets/rights', { bucket: bucket || undefined, prefix }, signal)
    const answer = await asking.catch((error) => void console.debug('cannot read the rights', error))
    if (!signal.aborted) rights.value = answer
    return true
  }
  return <Loaded from={useFetched(load, [bucket, prefix], changes.value)}>{() => children}</Loaded>
}

/** Shows its children once `can` answers for this folder. */
export const WithRights = (props: Props) => (session.value?.s3User ? <Limited {...props} /> : props.children)
