// The monitors' public gRPC API.
export { createMonApiClient, type MonApiClient } from './client.ts'
export { createGrpcServer, type GrpcServer } from './listener.ts'
export type { MonApiHandlers } from './server.ts'
