// The grpc-js definition of the MonApi service. protobufjs encodes and decodes its messages, from the schema in proto/api.proto. A request
// keeps its wire bytes for the signature check.
import protobuf from 'protobufjs/light.js'
import { apiSchema } from '../../../proto/generated/api.js'
import { bufferOf, pathOf, plainBytes, SERVICE } from './service.ts'

export interface RawRequest<T> {
  /** Called only after the signature has been checked. @throws if the message is malformed or has too many items. */
  decode(): T
  readonly bytes: Uint8Array
}

/** The only list in a request is that of a subscription's topics. An item of two bytes becomes an object of many more. */
const REQUEST_ITEMS_MAX = 64

/** Counts the items of the message's own lists before any of them is decoded. @throws RangeError. */
function checkItems(type: protobuf.Type, bytes: Uint8Array): void {
  const reader = protobuf.Reader.create(bytes)
  for (let items = 0; reader.pos < reader.len; ) {
    const tag = reader.uint32()
    if (type.fieldsById[tag >>> 3]?.repeated && ++items > REQUEST_ITEMS_MAX) throw new RangeError('a message has too many items')
    reader.skipType(tag & 7, 0, tag >>> 3)
  }
}

function decodeRequest(type: protobuf.Type, bytes: Uint8Array): object {
  checkItems(type, bytes)
  const reader = protobuf.Reader.create(bytes)
  reader.discardUnknown = true
  return type.toObject(type.decode(reader), { defaults: true, longs: Number })
}

const service = protobuf.Root.fromJSON(apiSchema).lookupService(SERVICE)

function method(name: Parameters<typeof pathOf>[0]) {
  const { requestType, responseType, responseStream = false } = service.methods[name] as protobuf.Method
  const request = service.lookupType(requestType)
  const response = service.lookupType(responseType)
  return {
    path: pathOf(name),
    requestStream: false,
    responseStream,
    requestSerialize: (value: object): Buffer => bufferOf(request.encode(value).finish()),
    requestDeserialize: (bytes: Buffer): RawRequest<object> => ({ decode: () => decodeRequest(request, plainBytes(bytes)), bytes }),
    responseSerialize: (value: object): Buffer => bufferOf(response.encode(value).finish()),
    responseDeserialize: (bytes: Buffer): object => response.decode(bytes),
  }
}

export const monApi = { command: method('Command'), subscribeMaps: method('SubscribeMaps'), status: method('Status') }
