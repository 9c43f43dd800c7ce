// Replaces the temporary snapshot of a killed backup. That backup's request for the snapshot may still wait at the MDS or at the owner of an
// image's lock, and can then run between the removal and the creation.
import { hasCode } from './errors.ts'

const ATTEMPTS_MAX = 5

export async function replacingSnapshot<T>(removeAndCreate: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await removeAndCreate()
    } catch (error) {
      if (!hasCode(error, 'EEXIST') || attempt === ATTEMPTS_MAX) throw error
    }
  }
}
