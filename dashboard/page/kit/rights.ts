// The rights of the session. The page only hides what the server would refuse.
import { signal } from '@preact/signals'
import { session } from './api.ts'

export const isServer = (): boolean => session.value?.cluster?.isServer === true
export const hasFaults = (): boolean => session.value?.cluster?.hasFaults === true

/** The admin: actions that the policies of the signed-in S3 user allow, without their prefix. */
export const adminActions = signal<readonly string[]>([])
export const may = (action: string): boolean => session.value?.cluster !== undefined || adminActions.value.includes(action)
