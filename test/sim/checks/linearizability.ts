// The linearizability checker. It is part of the product, because `sepiola thrash` uses it too.
export * from '../../../cluster/thrash/linearizability.ts'
