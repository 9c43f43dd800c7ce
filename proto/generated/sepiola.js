// Made by scripts/gen-proto.ts. Do not edit.
import * as w from '../wire.ts'
class CommandRequest {
  constructor(m) {
    this.cmd = ''
    this.data = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCommandRequest, m) }
  static decode(b) { return w.decode(readCommandRequest, b) }
}
function writeCommandRequest(m, b, p) {
  let v, s
  v = m.cmd
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.data
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readCommandRequest(b, p, to) {
  const m = new CommandRequest()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cmd = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.data = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CommandReply {
  constructor(m) {
    this.rc = 0
    this.outs = ''
    this.out = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCommandReply, m) }
  static decode(b) { return w.decode(readCommandReply, b) }
}
function writeCommandReply(m, b, p) {
  let v, s
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeS32(b, p, v) }
  v = m.outs
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.out
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readCommandReply(b, p, to) {
  const m = new CommandReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.outs = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.out = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class SubscribeRequest {
  constructor(m) {
    this.what = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSubscribeRequest, m) }
  static decode(b) { return w.decode(readSubscribeRequest, b) }
}
function writeSubscribeRequest(m, b, p) {
  let v, s
  { const list = m.what; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeSubscription(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readSubscribeRequest(b, p, to) {
  const m = new SubscribeRequest()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readSubscription(b, w.readTo, e); p = e; w.countItem(); if (m.what === w.NONE) m.what = [v]; else m.what.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MapUpdate {
  constructor(m) {
    this.osdMaps = null
    this.monMaps = null
    this.config = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMapUpdate, m) }
  static decode(b) { return w.decode(readMapUpdate, b) }
}
function writeMapUpdate(m, b, p) {
  let v, s
  v = m.osdMaps
  if (v != null) { b[p++] = 10; s = p++; p = writeOsdMaps(v, b, p); p = w.writeLength(b, s, p) }
  v = m.monMaps
  if (v != null) { b[p++] = 18; s = p++; p = writeMonMaps(v, b, p); p = w.writeLength(b, s, p) }
  v = m.config
  if (v != null) { b[p++] = 26; s = p++; p = writeConfigUpdate(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readMapUpdate(b, p, to) {
  const m = new MapUpdate()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readOsdMaps(b, w.readTo, e); p = e; m.osdMaps = v; continue
      case 18: e = w.readEnd(b, p, to); v = readMonMaps(b, w.readTo, e); p = e; m.monMaps = v; continue
      case 26: e = w.readEnd(b, p, to); v = readConfigUpdate(b, w.readTo, e); p = e; m.config = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StatusRequest {
  constructor(m) {
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStatusRequest, m) }
  static decode(b) { return w.decode(readStatusRequest, b) }
}
function writeStatusRequest(m, b, p) {
  let v
  return p
}
function readStatusRequest(b, p, to) {
  const m = new StatusRequest()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StatusReply {
  constructor(m) {
    this.fsid = ''
    this.health = ''
    this.quorum = w.NONE
    this.json = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStatusReply, m) }
  static decode(b) { return w.decode(readStatusReply, b) }
}
function writeStatusReply(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.health
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  { const list = m.quorum; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; p = w.writeText(b, p, v) } }
  v = m.json
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  return p
}
function readStatusReply(b, p, to) {
  const m = new StatusReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.health = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.quorum === w.NONE) m.quorum = [v]; else m.quorum.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.json = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class Op {
  constructor(m) {
    this.code = 0
    this.offset = 0
    this.length = 0
    this.dataLen = 0
    this.name = ''
    this.method = ''
    this.exclusive = false
    this.keys = w.NONE
    this.after = null
    this.max = 0
    this.prefix = ''
    this.until = ''
    this.pairs = w.NONE
    this.version = 0
    this.cmp = 0
    this.value = w.NO_BYTES
    this.failOk = false
    this.cookie = 0
    this.watchOp = 0
    this.timeoutMs = 0
    this.notifyId = 0
    this.snap = 0
    this.cmpMode = 0
    this.opFlags = 0
    this.src = null
    this.srcPool = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOp, m) }
  static decode(b) { return w.decode(readOp, b) }
}
function writeOp(m, b, p) {
  let v, s
  v = m.code
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.length
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.dataLen
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.method
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.exclusive
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.keys; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; p = w.writeText(b, p, v) } }
  v = m.after
  if (v != null) { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.prefix
  if (v != null && v !== '') { b[p++] = 90; p = w.writeText(b, p, v) }
  v = m.until
  if (v != null && v !== '') { b[p++] = 98; p = w.writeText(b, p, v) }
  { const list = m.pairs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 106; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  v = m.cmp
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU32(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 130; b[p++] = 1; p = w.writeBytes(b, p, v) }
  v = m.failOk
  if (v != null && v !== false) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.cookie
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.watchOp
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.timeoutMs
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.notifyId
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.snap
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.cmpMode
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.opFlags
  if (v != null && v !== 0) { b[p++] = 192; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.src
  if (v != null) { b[p++] = 202; b[p++] = 1; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.srcPool
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU32(b, p, v) }
  return p
}
function readOp(b, p, to) {
  const m = new Op()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.code = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.length = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dataLen = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.method = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.exclusive = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.keys === w.NONE) m.keys = [v]; else m.keys.push(v); continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.after = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
      case 90: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.prefix = v; continue
      case 98: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.until = v; continue
      case 106: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.pairs === w.NONE) m.pairs = [v]; else m.pairs.push(v); continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.cmp = v; continue
      case 130: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.failOk = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.cookie = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.watchOp = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.timeoutMs = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.notifyId = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snap = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.cmpMode = v; continue
      case 192: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.opFlags = v; continue
      case 202: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.src = v; continue
      case 208: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.srcPool = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdOp {
  constructor(m) {
    this.reqid = null
    this.epoch = 0
    this.pg = null
    this.oid = null
    this.ops = w.NONE
    this.flags = 0
    this.attempt = 0
    this.snapSeq = 0
    this.snaps = w.NONE
    this.mtimeMs = 0
    this.traceparent = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdOp, m) }
  static decode(b) { return w.decode(readOsdOp, b) }
}
function writeOsdOp(m, b, p) {
  let v, s
  v = m.reqid
  if (v != null) { b[p++] = 10; s = p++; p = writeReqId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 34; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.ops; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeOp(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.attempt
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.snapSeq
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 74; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.traceparent
  if (v != null && v !== '') { b[p++] = 90; p = w.writeText(b, p, v) }
  return p
}
function readOsdOp(b, p, to) {
  const m = new OsdOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readReqId(b, w.readTo, e); p = e; m.reqid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 42: e = w.readEnd(b, p, to); v = readOp(b, w.readTo, e); p = e; w.countItem(); if (m.ops === w.NONE) m.ops = [v]; else m.ops.push(v); continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.flags = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.attempt = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapSeq = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 74: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 90: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.traceparent = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OpResult {
  constructor(m) {
    this.rval = 0
    this.dataLen = 0
    this.size = 0
    this.mtimeMs = 0
    this.pairs = w.NONE
    this.more = false
    this.value = w.NO_BYTES
    this.version = 0
    this.offset = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOpResult, m) }
  static decode(b) { return w.decode(readOpResult, b) }
}
function writeOpResult(m, b, p) {
  let v, s
  v = m.rval
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeS32(b, p, v) }
  v = m.dataLen
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  { const list = m.pairs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.more
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 58; p = w.writeBytes(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  return p
}
function readOpResult(b, p, to) {
  const m = new OpResult()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rval = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dataLen = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 42: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.pairs === w.NONE) m.pairs = [v]; else m.pairs.push(v); continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.more = v; continue
      case 58: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AllocHint {
  constructor(m) {
    this.expectedObjectSize = 0
    this.expectedWriteSize = 0
    this.flags = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAllocHint, m) }
  static decode(b) { return w.decode(readAllocHint, b) }
}
function writeAllocHint(m, b, p) {
  let v
  v = m.expectedObjectSize
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.expectedWriteSize
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readAllocHint(b, p, to) {
  const m = new AllocHint()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expectedObjectSize = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expectedWriteSize = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.flags = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdOpReply {
  constructor(m) {
    this.reqid = null
    this.result = 0
    this.version = null
    this.userVersion = 0
    this.epoch = 0
    this.retarget = false
    this.results = w.NONE
    this.attempt = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdOpReply, m) }
  static decode(b) { return w.decode(readOsdOpReply, b) }
}
function writeOsdOpReply(m, b, p) {
  let v, s
  v = m.reqid
  if (v != null) { b[p++] = 10; s = p++; p = writeReqId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  v = m.version
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.retarget
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.results; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeOpResult(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.attempt
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  return p
}
function readOsdOpReply(b, p, to) {
  const m = new OsdOpReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readReqId(b, w.readTo, e); p = e; m.reqid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.retarget = v; continue
      case 58: e = w.readEnd(b, p, to); v = readOpResult(b, w.readTo, e); p = e; w.countItem(); if (m.results === w.NONE) m.results = [v]; else m.results.push(v); continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.attempt = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdCommand {
  constructor(m) {
    this.tid = 0
    this.epoch = 0
    this.cmd = ''
    this.pg = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdCommand, m) }
  static decode(b) { return w.decode(readOsdCommand, b) }
}
function writeOsdCommand(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cmd
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 34; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readOsdCommand(b, p, to) {
  const m = new OsdCommand()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cmd = v; continue
      case 34: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdCommandReply {
  constructor(m) {
    this.tid = 0
    this.epoch = 0
    this.retarget = false
    this.result = 0
    this.text = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdCommandReply, m) }
  static decode(b) { return w.decode(readOsdCommandReply, b) }
}
function writeOsdCommandReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.retarget
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  v = m.text
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readOsdCommandReply(b, p, to) {
  const m = new OsdCommandReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.retarget = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.text = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class SnapSet {
  constructor(m) {
    this.seq = 0
    this.clones = w.NONE
    this.headExists = false
    this.snaps = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSnapSet, m) }
  static decode(b) { return w.decode(readSnapSet, b) }
}
function writeSnapSet(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.clones; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeSnapClone(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.headExists
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 34; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readSnapSet(b, p, to) {
  const m = new SnapSet()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 18: e = w.readEnd(b, p, to); v = readSnapClone(b, w.readTo, e); p = e; w.countItem(); if (m.clones === w.NONE) m.clones = [v]; else m.clones.push(v); continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.headExists = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 34: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class SnapClone {
  constructor(m) {
    this.id = 0
    this.snaps = w.NONE
    this.size = 0
    this.overlap = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSnapClone, m) }
  static decode(b) { return w.decode(readSnapClone, b) }
}
function writeSnapClone(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.overlap; if (list != null && list.length > 0) { b[p++] = 34; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readSnapClone(b, p, to) {
  const m = new SnapClone()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.overlap === w.NONE) m.overlap = [v]; else m.overlap.push(v); continue
      case 34: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.overlap === w.NONE) m.overlap = [v]; else m.overlap.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class WatchNotify {
  constructor(m) {
    this.oid = null
    this.pool = 0
    this.cookie = 0
    this.notifyId = 0
    this.notifier = ''
    this.disconnected = false
    this.notifierAddr = ''
    this.result = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeWatchNotify, m) }
  static decode(b) { return w.decode(readWatchNotify, b) }
}
function writeWatchNotify(m, b, p) {
  let v, s
  v = m.oid
  if (v != null) { b[p++] = 10; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.pool
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.notifyId
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.notifier
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.disconnected
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.notifierAddr
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeS32(b, p, v) }
  return p
}
function readWatchNotify(b, p, to) {
  const m = new WatchNotify()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pool = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.cookie = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.notifyId = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.notifier = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.disconnected = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.notifierAddr = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class WatcherInfo {
  constructor(m) {
    this.client = ''
    this.nonce = 0
    this.cookie = 0
    this.addr = ''
    this.timeoutMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeWatcherInfo, m) }
  static decode(b) { return w.decode(readWatcherInfo, b) }
}
function writeWatcherInfo(m, b, p) {
  let v, s
  v = m.client
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.timeoutMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  return p
}
function readWatcherInfo(b, p, to) {
  const m = new WatcherInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.timeoutMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class WatcherList {
  constructor(m) {
    this.watchers = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeWatcherList, m) }
  static decode(b) { return w.decode(readWatcherList, b) }
}
function writeWatcherList(m, b, p) {
  let v, s
  { const list = m.watchers; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeWatcherInfo(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readWatcherList(b, p, to) {
  const m = new WatcherList()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readWatcherInfo(b, w.readTo, e); p = e; w.countItem(); if (m.watchers === w.NONE) m.watchers = [v]; else m.watchers.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class NotifyAck {
  constructor(m) {
    this.client = ''
    this.nonce = 0
    this.cookie = 0
    this.payload = w.NO_BYTES
    this.addr = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeNotifyAck, m) }
  static decode(b) { return w.decode(readNotifyAck, b) }
}
function writeNotifyAck(m, b, p) {
  let v, s
  v = m.client
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.payload
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readNotifyAck(b, p, to) {
  const m = new NotifyAck()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.payload = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class NotifyResult {
  constructor(m) {
    this.acks = w.NONE
    this.timeouts = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeNotifyResult, m) }
  static decode(b) { return w.decode(readNotifyResult, b) }
}
function writeNotifyResult(m, b, p) {
  let v, s
  { const list = m.acks; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeNotifyAck(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.timeouts; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeNotifyAck(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readNotifyResult(b, p, to) {
  const m = new NotifyResult()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readNotifyAck(b, w.readTo, e); p = e; w.countItem(); if (m.acks === w.NONE) m.acks = [v]; else m.acks.push(v); continue
      case 18: e = w.readEnd(b, p, to); v = readNotifyAck(b, w.readTo, e); p = e; w.countItem(); if (m.timeouts === w.NONE) m.timeouts = [v]; else m.timeouts.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgList {
  constructor(m) {
    this.tid = 0
    this.epoch = 0
    this.pg = null
    this.cursor = w.NO_BYTES
    this.max = 0
    this.namespace = ''
    this.allNamespaces = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgList, m) }
  static decode(b) { return w.decode(readPgList, b) }
}
function writePgList(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.cursor
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.namespace
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.allNamespaces
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPgList(b, p, to) {
  const m = new PgList()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.cursor = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.namespace = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.allNamespaces = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgListReply {
  constructor(m) {
    this.tid = 0
    this.result = 0
    this.objects = w.NONE
    this.cursor = w.NO_BYTES
    this.end = false
    this.epoch = 0
    this.retarget = false
    this.pgNum = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgListReply, m) }
  static decode(b) { return w.decode(readPgListReply, b) }
}
function writePgListReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  { const list = m.objects; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.cursor
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.end
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.retarget
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.pgNum
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  return p
}
function readPgListReply(b, p, to) {
  const m = new PgListReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; w.countItem(); if (m.objects === w.NONE) m.objects = [v]; else m.objects.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.cursor = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.retarget = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNum = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CopyQuery {
  constructor(m) {
    this.tid = 0
    this.epoch = 0
    this.pg = null
    this.oid = null
    this.byte = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCopyQuery, m) }
  static decode(b) { return w.decode(readCopyQuery, b) }
}
function writeCopyQuery(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 34; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.byte
  if (v != null) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readCopyQuery(b, p, to) {
  const m = new CopyQuery()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.byte = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CopyReply {
  constructor(m) {
    this.tid = 0
    this.result = 0
    this.epoch = 0
    this.pgState = w.NONE
    this.primary = false
    this.lastUpdate = null
    this.exists = false
    this.version = null
    this.userVersion = 0
    this.size = 0
    this.mtimeMs = 0
    this.missing = false
    this.need = null
    this.notBackfilled = false
    this.clone = 0
    this.diskOffset = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCopyReply, m) }
  static decode(b) { return w.decode(readCopyReply, b) }
}
function writeCopyReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  { const list = m.pgState; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; p = w.writeText(b, p, v) } }
  v = m.primary
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.lastUpdate
  if (v != null) { b[p++] = 50; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.exists
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.version
  if (v != null) { b[p++] = 66; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.missing
  if (v != null && v !== false) { b[p++] = 96; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.need
  if (v != null) { b[p++] = 106; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.notBackfilled
  if (v != null && v !== false) { b[p++] = 112; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.clone
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU64(b, p, v) }
  v = m.diskOffset
  if (v != null) { b[p++] = 128; b[p++] = 1; p = w.writeU64(b, p, v) }
  return p
}
function readCopyReply(b, p, to) {
  const m = new CopyReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.pgState === w.NONE) m.pgState = [v]; else m.pgState.push(v); continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.primary = v; continue
      case 50: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastUpdate = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.exists = v; continue
      case 66: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.missing = v; continue
      case 106: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.need = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.notBackfilled = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.clone = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.diskOffset = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class Subscription {
  constructor(m) {
    this.what = ''
    this.start = 0
    this.onetime = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSubscription, m) }
  static decode(b) { return w.decode(readSubscription, b) }
}
function writeSubscription(m, b, p) {
  let v, s
  v = m.what
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.start
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.onetime
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readSubscription(b, p, to) {
  const m = new Subscription()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.what = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.start = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.onetime = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonSubscribe {
  constructor(m) {
    this.what = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonSubscribe, m) }
  static decode(b) { return w.decode(readMonSubscribe, b) }
}
function writeMonSubscribe(m, b, p) {
  let v, s
  { const list = m.what; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeSubscription(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readMonSubscribe(b, p, to) {
  const m = new MonSubscribe()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readSubscription(b, w.readTo, e); p = e; w.countItem(); if (m.what === w.NONE) m.what = [v]; else m.what.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdMaps {
  constructor(m) {
    this.fsid = ''
    this.full = w.NONE
    this.incremental = w.NONE
    this.oldest = 0
    this.newest = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdMaps, m) }
  static decode(b) { return w.decode(readOsdMaps, b) }
}
function writeOsdMaps(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  { const list = m.full; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeOsdMap(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.incremental; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeOsdMapIncremental(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.oldest
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.newest
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  return p
}
function readOsdMaps(b, p, to) {
  const m = new OsdMaps()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readOsdMap(b, w.readTo, e); p = e; w.countItem(); if (m.full === w.NONE) m.full = [v]; else m.full.push(v); continue
      case 26: e = w.readEnd(b, p, to); v = readOsdMapIncremental(b, w.readTo, e); p = e; w.countItem(); if (m.incremental === w.NONE) m.incremental = [v]; else m.incremental.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.oldest = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.newest = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonMaps {
  constructor(m) {
    this.map = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonMaps, m) }
  static decode(b) { return w.decode(readMonMaps, b) }
}
function writeMonMaps(m, b, p) {
  let v, s
  v = m.map
  if (v != null) { b[p++] = 10; s = p++; p = writeMonMap(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readMonMaps(b, p, to) {
  const m = new MonMaps()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readMonMap(b, w.readTo, e); p = e; m.map = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ConfigUpdate {
  constructor(m) {
    this.version = 0
    this.values = w.NO_ENTRIES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeConfigUpdate, m) }
  static decode(b) { return w.decode(readConfigUpdate, b) }
}
function writeConfigUpdate(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.values
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 18; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  return p
}
function readConfigUpdate(b, p, to) {
  const m = new ConfigUpdate()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 18: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.values === w.NO_ENTRIES) m.values = {}
      if (k !== '__proto__') m.values[k] = v
      continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonCommand {
  constructor(m) {
    this.tid = 0
    this.cmd = ''
    this.session = ''
    this.tell = false
    this.cephRequest = ''
    this.oldestTid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonCommand, m) }
  static decode(b) { return w.decode(readMonCommand, b) }
}
function writeMonCommand(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.cmd
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.session
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.tell
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.cephRequest
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.oldestTid
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  return p
}
function readMonCommand(b, p, to) {
  const m = new MonCommand()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cmd = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.session = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.tell = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cephRequest = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.oldestTid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonCommandReply {
  constructor(m) {
    this.tid = 0
    this.rc = 0
    this.outs = ''
    this.version = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonCommandReply, m) }
  static decode(b) { return w.decode(readMonCommandReply, b) }
}
function writeMonCommandReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  v = m.outs
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readMonCommandReply(b, p, to) {
  const m = new MonCommandReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.outs = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonGetVersion {
  constructor(m) {
    this.tid = 0
    this.what = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonGetVersion, m) }
  static decode(b) { return w.decode(readMonGetVersion, b) }
}
function writeMonGetVersion(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.what
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMonGetVersion(b, p, to) {
  const m = new MonGetVersion()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.what = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonGetVersionReply {
  constructor(m) {
    this.tid = 0
    this.version = 0
    this.oldest = 0
    this.rc = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonGetVersionReply, m) }
  static decode(b) { return w.decode(readMonGetVersionReply, b) }
}
function writeMonGetVersionReply(m, b, p) {
  let v
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.oldest
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  return p
}
function readMonGetVersionReply(b, p, to) {
  const m = new MonGetVersionReply()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.oldest = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AuthGetTickets {
  constructor(m) {
    this.tid = 0
    this.services = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAuthGetTickets, m) }
  static decode(b) { return w.decode(readAuthGetTickets, b) }
}
function writeAuthGetTickets(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.services; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; p = w.writeText(b, p, v) } }
  return p
}
function readAuthGetTickets(b, p, to) {
  const m = new AuthGetTickets()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.services === w.NONE) m.services = [v]; else m.services.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class Ticket {
  constructor(m) {
    this.service = ''
    this.secretId = 0
    this.blob = w.NO_BYTES
    this.sessionKeySealed = w.NO_BYTES
    this.expiresMs = 0
    this.validForMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeTicket, m) }
  static decode(b) { return w.decode(readTicket, b) }
}
function writeTicket(m, b, p) {
  let v, s
  v = m.service
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.secretId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.blob
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.sessionKeySealed
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.expiresMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.validForMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  return p
}
function readTicket(b, p, to) {
  const m = new Ticket()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.service = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.secretId = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.blob = v; continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.sessionKeySealed = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expiresMs = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.validForMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ServiceSecret {
  constructor(m) {
    this.service = ''
    this.secretId = 0
    this.secret = w.NO_BYTES
    this.expiresMs = 0
    this.validForMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeServiceSecret, m) }
  static decode(b) { return w.decode(readServiceSecret, b) }
}
function writeServiceSecret(m, b, p) {
  let v, s
  v = m.service
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.secretId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.secret
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.expiresMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.validForMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readServiceSecret(b, p, to) {
  const m = new ServiceSecret()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.service = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.secretId = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.secret = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expiresMs = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.validForMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AuthTickets {
  constructor(m) {
    this.tid = 0
    this.rc = 0
    this.tickets = w.NONE
    this.globalId = 0
    this.serviceSecretsSealed = w.NO_BYTES
    this.restoredMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAuthTickets, m) }
  static decode(b) { return w.decode(readAuthTickets, b) }
}
function writeAuthTickets(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  { const list = m.tickets; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeTicket(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.globalId
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.serviceSecretsSealed
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  v = m.restoredMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  return p
}
function readAuthTickets(b, p, to) {
  const m = new AuthTickets()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
      case 26: e = w.readEnd(b, p, to); v = readTicket(b, w.readTo, e); p = e; w.countItem(); if (m.tickets === w.NONE) m.tickets = [v]; else m.tickets.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.globalId = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.serviceSecretsSealed = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.restoredMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ServiceSecrets {
  constructor(m) {
    this.secrets = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeServiceSecrets, m) }
  static decode(b) { return w.decode(readServiceSecrets, b) }
}
function writeServiceSecrets(m, b, p) {
  let v, s
  { const list = m.secrets; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeServiceSecret(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readServiceSecrets(b, p, to) {
  const m = new ServiceSecrets()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readServiceSecret(b, w.readTo, e); p = e; w.countItem(); if (m.secrets === w.NONE) m.secrets = [v]; else m.secrets.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdBoot {
  constructor(m) {
    this.osd = 0
    this.uuid = ''
    this.fsid = ''
    this.epoch = 0
    this.addr = null
    this.hbAddr = null
    this.crushLocation = w.NONE
    this.crushWeight = 0
    this.deviceClass = ''
    this.totalBytes = 0
    this.bootEpoch = 0
    this.metadata = w.NO_ENTRIES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdBoot, m) }
  static decode(b) { return w.decode(readOsdBoot, b) }
}
function writeOsdBoot(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.uuid
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 42; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.hbAddr
  if (v != null) { b[p++] = 50; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.crushLocation; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.crushWeight
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.deviceClass
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.totalBytes
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.bootEpoch
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.metadata
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 98; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  return p
}
function readOsdBoot(b, p, to) {
  const m = new OsdBoot()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uuid = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 42: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 50: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.hbAddr = v; continue
      case 58: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.crushLocation === w.NONE) m.crushLocation = [v]; else m.crushLocation.push(v); continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.crushWeight = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.deviceClass = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.totalBytes = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.bootEpoch = v; continue
      case 98: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.metadata === w.NO_ENTRIES) m.metadata = {}
      if (k !== '__proto__') m.metadata[k] = v
      continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdBeacon {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.minLastEpochClean = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdBeacon, m) }
  static decode(b) { return w.decode(readOsdBeacon, b) }
}
function writeOsdBeacon(m, b, p) {
  let v
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.minLastEpochClean
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readOsdBeacon(b, p, to) {
  const m = new OsdBeacon()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.minLastEpochClean = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdFailure {
  constructor(m) {
    this.target = 0
    this.targetAddr = ''
    this.epoch = 0
    this.failed = false
    this.failedForMs = 0
    this.immediate = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdFailure, m) }
  static decode(b) { return w.decode(readOsdFailure, b) }
}
function writeOsdFailure(m, b, p) {
  let v, s
  v = m.target
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.targetAddr
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.failed
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.failedForMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.immediate
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readOsdFailure(b, p, to) {
  const m = new OsdFailure()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.target = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.targetAddr = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.failed = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.failedForMs = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.immediate = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdAlive {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.wantUpThru = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdAlive, m) }
  static decode(b) { return w.decode(readOsdAlive, b) }
}
function writeOsdAlive(m, b, p) {
  let v
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.wantUpThru
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readOsdAlive(b, p, to) {
  const m = new OsdAlive()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wantUpThru = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdPgReadyToMerge {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.pg = null
    this.ready = false
    this.interval = 0
    this.acting = w.NONE
    this.version = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdPgReadyToMerge, m) }
  static decode(b) { return w.decode(readOsdPgReadyToMerge, b) }
}
function writeOsdPgReadyToMerge(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.ready
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.interval
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  { const list = m.acting; if (list != null && list.length > 0) { b[p++] = 50; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.version
  if (v != null) { b[p++] = 58; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readOsdPgReadyToMerge(b, p, to) {
  const m = new OsdPgReadyToMerge()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.ready = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.interval = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v); continue
      case 50: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v) } w.checkEnd(p, end); continue }
      case 58: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdPgTemp {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.pgTemp = w.NONE
    this.forced = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdPgTemp, m) }
  static decode(b) { return w.decode(readOsdPgTemp, b) }
}
function writeOsdPgTemp(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.pgTemp; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writePgOsds(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.forced
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readOsdPgTemp(b, p, to) {
  const m = new OsdPgTemp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgOsds(b, w.readTo, e); p = e; w.countItem(); if (m.pgTemp === w.NONE) m.pgTemp = [v]; else m.pgTemp.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.forced = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdMarkMeDown {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.addr = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdMarkMeDown, m) }
  static decode(b) { return w.decode(readOsdMarkMeDown, b) }
}
function writeOsdMarkMeDown(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readOsdMarkMeDown(b, p, to) {
  const m = new OsdMarkMeDown()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgStat {
  constructor(m) {
    this.pg = null
    this.reportedEpoch = 0
    this.reportedSeq = 0
    this.state = w.NONE
    this.up = w.NONE
    this.acting = w.NONE
    this.upPrimary = 0
    this.actingPrimary = 0
    this.version = null
    this.logStart = null
    this.objects = 0
    this.bytes = 0
    this.omapBytes = 0
    this.degraded = 0
    this.misplaced = 0
    this.unfound = 0
    this.copies = 0
    this.reads = 0
    this.readBytes = 0
    this.writes = 0
    this.writeBytes = 0
    this.recovered = 0
    this.recoveredBytes = 0
    this.created = 0
    this.lastEpochClean = 0
    this.logSize = 0
    this.lastChangeMs = 0
    this.lastActiveMs = 0
    this.lastCleanMs = 0
    this.blockedBy = w.NONE
    this.sameIntervalSince = 0
    this.purgedSnaps = w.NONE
    this.snaptrimqLen = 0
    this.missingOnPrimary = 0
    this.recoveredKeys = 0
    this.omapKeys = 0
    this.scrub = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgStat, m) }
  static decode(b) { return w.decode(readPgStat, b) }
}
function writePgStat(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.reportedEpoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.reportedSeq
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.state; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; p = w.writeText(b, p, v) } }
  { const list = m.up; if (list != null && list.length > 0) { b[p++] = 42; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.acting; if (list != null && list.length > 0) { b[p++] = 50; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.upPrimary
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeS32(b, p, v) }
  v = m.actingPrimary
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeS32(b, p, v) }
  v = m.version
  if (v != null) { b[p++] = 74; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.logStart
  if (v != null) { b[p++] = 82; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  v = m.omapBytes
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.degraded
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  v = m.misplaced
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU64(b, p, v) }
  v = m.unfound
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.copies
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.reads
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.readBytes
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.writes
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.writeBytes
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.recovered
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.recoveredBytes
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.created
  if (v != null && v !== 0) { b[p++] = 192; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.lastEpochClean
  if (v != null && v !== 0) { b[p++] = 200; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.logSize
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.lastChangeMs
  if (v != null && v !== 0) { b[p++] = 216; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.lastActiveMs
  if (v != null && v !== 0) { b[p++] = 224; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.lastCleanMs
  if (v != null && v !== 0) { b[p++] = 232; b[p++] = 1; p = w.writeU64(b, p, v) }
  { const list = m.blockedBy; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 242; b[p++] = 1; p = w.writeText(b, p, v) } }
  v = m.sameIntervalSince
  if (v != null && v !== 0) { b[p++] = 248; b[p++] = 1; p = w.writeU32(b, p, v) }
  { const list = m.purgedSnaps; if (list != null && list.length > 0) { b[p++] = 130; b[p++] = 2; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.snaptrimqLen
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.missingOnPrimary
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.recoveredKeys
  if (v != null && v !== 0) { b[p++] = 192; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.omapKeys
  if (v != null && v !== 0) { b[p++] = 200; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.scrub
  if (v != null) { b[p++] = 146; b[p++] = 3; s = p++; p = writePgScrubInfo(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readPgStat(b, p, to) {
  const m = new PgStat()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.reportedEpoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.reportedSeq = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.state === w.NONE) m.state = [v]; else m.state.push(v); continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.up === w.NONE) m.up = [v]; else m.up.push(v); continue
      case 42: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.up === w.NONE) m.up = [v]; else m.up.push(v) } w.checkEnd(p, end); continue }
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v); continue
      case 50: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v) } w.checkEnd(p, end); continue }
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.upPrimary = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.actingPrimary = v; continue
      case 74: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 82: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.logStart = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapBytes = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.degraded = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.misplaced = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.unfound = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.copies = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.reads = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.readBytes = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.writes = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.writeBytes = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.recovered = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.recoveredBytes = v; continue
      case 192: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.created = v; continue
      case 200: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastEpochClean = v; continue
      case 208: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.logSize = v; continue
      case 216: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastChangeMs = v; continue
      case 224: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastActiveMs = v; continue
      case 232: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastCleanMs = v; continue
      case 242: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.blockedBy === w.NONE) m.blockedBy = [v]; else m.blockedBy.push(v); continue
      case 248: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.sameIntervalSince = v; continue
      case 256: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v); continue
      case 258: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v) } w.checkEnd(p, end); continue }
      case 264: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snaptrimqLen = v; continue
      case 272: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.missingOnPrimary = v; continue
      case 320: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.recoveredKeys = v; continue
      case 328: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapKeys = v; continue
      case 402: e = w.readEnd(b, p, to); v = readPgScrubInfo(b, w.readTo, e); p = e; m.scrub = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdStat {
  constructor(m) {
    this.osd = 0
    this.totalBytes = 0
    this.usedBytes = 0
    this.availBytes = 0
    this.dataBytes = 0
    this.omapBytes = 0
    this.metaBytes = 0
    this.numPgs = 0
    this.hbPeers = w.NONE
    this.slowOps = 0
    this.seq = 0
    this.slowestOpMs = 0
    this.commitLatencyUs = 0
    this.shardsRepaired = 0
    this.fileSystem = ''
    this.fileSystemFreeBytes = 0
    this.fileSystemClaimBytes = 0
    this.lostRecords = ''
    this.doubtfulPgs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdStat, m) }
  static decode(b) { return w.decode(readOsdStat, b) }
}
function writeOsdStat(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.totalBytes
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.usedBytes
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.availBytes
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.dataBytes
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.omapBytes
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.metaBytes
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.numPgs
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  { const list = m.hbPeers; if (list != null && list.length > 0) { b[p++] = 74; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.slowOps
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.slowestOpMs
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  v = m.commitLatencyUs
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.shardsRepaired
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.fileSystem
  if (v != null && v !== '') { b[p++] = 170; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.fileSystemFreeBytes
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.fileSystemClaimBytes
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.lostRecords
  if (v != null && v !== '') { b[p++] = 194; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.doubtfulPgs
  if (v != null && v !== 0) { b[p++] = 200; b[p++] = 1; p = w.writeU32(b, p, v) }
  return p
}
function readOsdStat(b, p, to) {
  const m = new OsdStat()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.totalBytes = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.usedBytes = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.availBytes = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.dataBytes = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapBytes = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.metaBytes = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.numPgs = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.hbPeers === w.NONE) m.hbPeers = [v]; else m.hbPeers.push(v); continue
      case 74: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.hbPeers === w.NONE) m.hbPeers = [v]; else m.hbPeers.push(v) } w.checkEnd(p, end); continue }
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.slowOps = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.slowestOpMs = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.commitLatencyUs = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.shardsRepaired = v; continue
      case 170: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fileSystem = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.fileSystemFreeBytes = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.fileSystemClaimBytes = v; continue
      case 194: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.lostRecords = v; continue
      case 200: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.doubtfulPgs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgStats {
  constructor(m) {
    this.osd = 0
    this.epoch = 0
    this.pgs = w.NONE
    this.osdStat = null
    this.seq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgStats, m) }
  static decode(b) { return w.decode(readPgStats, b) }
}
function writePgStats(m, b, p) {
  let v, s
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.pgs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writePgStat(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.osdStat
  if (v != null) { b[p++] = 34; s = p++; p = writeOsdStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readPgStats(b, p, to) {
  const m = new PgStats()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osd = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgStat(b, w.readTo, e); p = e; w.countItem(); if (m.pgs === w.NONE) m.pgs = [v]; else m.pgs.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = readOsdStat(b, w.readTo, e); p = e; m.osdStat = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgStatsAck {
  constructor(m) {
    this.seq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgStatsAck, m) }
  static decode(b) { return w.decode(readPgStatsAck, b) }
}
function writePgStatsAck(m, b, p) {
  let v
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  return p
}
function readPgStatsAck(b, p, to) {
  const m = new PgStatsAck()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogEntry {
  constructor(m) {
    this.who = ''
    this.stampMs = 0
    this.seq = 0
    this.level = ''
    this.channel = ''
    this.text = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogEntry, m) }
  static decode(b) { return w.decode(readLogEntry, b) }
}
function writeLogEntry(m, b, p) {
  let v, s
  v = m.who
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.stampMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.level
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.channel
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.text
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  return p
}
function readLogEntry(b, p, to) {
  const m = new LogEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.who = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.stampMs = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.level = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.channel = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.text = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ServiceBeacon {
  constructor(m) {
    this.service = ''
    this.daemon = ''
    this.gid = 0
    this.addr = ''
    this.startMs = 0
    this.metadata = w.NO_ENTRIES
    this.status = w.NO_ENTRIES
    this.stopping = false
    this.counters = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeServiceBeacon, m) }
  static decode(b) { return w.decode(readServiceBeacon, b) }
}
function writeServiceBeacon(m, b, p) {
  let v, s
  v = m.service
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.daemon
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.startMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.metadata
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 50; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.status
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 58; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.stopping
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.counters
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  return p
}
function readServiceBeacon(b, p, to) {
  const m = new ServiceBeacon()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.service = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.daemon = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.gid = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.startMs = v; continue
      case 50: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.metadata === w.NO_ENTRIES) m.metadata = {}
      if (k !== '__proto__') m.metadata[k] = v
      continue }
      case 58: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.status === w.NO_ENTRIES) m.status = {}
      if (k !== '__proto__') m.status[k] = v
      continue }
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.stopping = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.counters = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClusterLog {
  constructor(m) {
    this.entries = w.NONE
    this.lastSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClusterLog, m) }
  static decode(b) { return w.decode(readClusterLog, b) }
}
function writeClusterLog(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.lastSeq
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readClusterLog(b, p, to) {
  const m = new ClusterLog()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClusterLogAck {
  constructor(m) {
    this.lastSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClusterLogAck, m) }
  static decode(b) { return w.decode(readClusterLogAck, b) }
}
function writeClusterLogAck(m, b, p) {
  let v
  v = m.lastSeq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  return p
}
function readClusterLogAck(b, p, to) {
  const m = new ClusterLogAck()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class DumpFrame {
  constructor(m) {
    this.kind = 0
    this.name = ''
    this.namespace = ''
    this.key = ''
    this.attrs = w.NONE
    this.omapHeader = w.NO_BYTES
    this.omap = w.NONE
    this.extents = w.NONE
    this.size = 0
    this.mtimeMs = 0
    this.objects = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeDumpFrame, m) }
  static decode(b) { return w.decode(readDumpFrame, b) }
}
function writeDumpFrame(m, b, p) {
  let v, s
  v = m.kind
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.namespace
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.key
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapHeader
  if (v != null && v.length > 0) { b[p++] = 50; p = w.writeBytes(b, p, v) }
  { const list = m.omap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.extents; if (list != null && list.length > 0) { b[p++] = 66; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  return p
}
function readDumpFrame(b, p, to) {
  const m = new DumpFrame()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.kind = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.namespace = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 42: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 50: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.omapHeader = v; continue
      case 58: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.omap === w.NONE) m.omap = [v]; else m.omap.push(v); continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.extents === w.NONE) m.extents = [v]; else m.extents.push(v); continue
      case 66: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.extents === w.NONE) m.extents = [v]; else m.extents.push(v) } w.checkEnd(p, end); continue }
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class Addr {
  constructor(m) {
    this.host = ''
    this.port = 0
    this.nonce = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAddr, m) }
  static decode(b) { return w.decode(readAddr, b) }
}
function writeAddr(m, b, p) {
  let v, s
  v = m.host
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.port
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readAddr(b, p, to) {
  const m = new Addr()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.host = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.port = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgId {
  constructor(m) {
    this.pool = 0
    this.seed = 0
    this.shard = null
    this.fromShard = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgId, m) }
  static decode(b) { return w.decode(readPgId, b) }
}
function writePgId(m, b, p) {
  let v
  v = m.pool
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.seed
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.shard
  if (v != null) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.fromShard
  if (v != null) { b[p++] = 32; p = w.writeU32(b, p, v) }
  return p
}
function readPgId(b, p, to) {
  const m = new PgId()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pool = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.seed = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.shard = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.fromShard = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class Eversion {
  constructor(m) {
    this.epoch = 0
    this.version = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeEversion, m) }
  static decode(b) { return w.decode(readEversion, b) }
}
function writeEversion(m, b, p) {
  let v
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readEversion(b, p, to) {
  const m = new Eversion()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ReqId {
  constructor(m) {
    this.client = ''
    this.incarnation = 0
    this.tid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeReqId, m) }
  static decode(b) { return w.decode(readReqId, b) }
}
function writeReqId(m, b, p) {
  let v, s
  v = m.client
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.incarnation
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  return p
}
function readReqId(b, p, to) {
  const m = new ReqId()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.incarnation = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ObjectId {
  constructor(m) {
    this.name = ''
    this.namespace = ''
    this.hash = 0
    this.snap = 0
    this.key = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeObjectId, m) }
  static decode(b) { return w.decode(readObjectId, b) }
}
function writeObjectId(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.namespace
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.hash
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.snap
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.key
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readObjectId(b, p, to) {
  const m = new ObjectId()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.namespace = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.hash = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snap = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class KeyValue {
  constructor(m) {
    this.key = ''
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeKeyValue, m) }
  static decode(b) { return w.decode(readKeyValue, b) }
}
function writeKeyValue(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readKeyValue(b, p, to) {
  const m = new KeyValue()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonInfo {
  constructor(m) {
    this.name = ''
    this.addr = null
    this.grpcAddr = null
    this.rank = 0
    this.seat = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonInfo, m) }
  static decode(b) { return w.decode(readMonInfo, b) }
}
function writeMonInfo(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 18; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.grpcAddr
  if (v != null) { b[p++] = 26; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.rank
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.seat
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readMonInfo(b, p, to) {
  const m = new MonInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 26: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.grpcAddr = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.rank = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.seat = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonMap {
  constructor(m) {
    this.fsid = ''
    this.epoch = 0
    this.modifiedMs = 0
    this.mons = w.NONE
    this.createdMs = 0
    this.membersEpoch = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonMap, m) }
  static decode(b) { return w.decode(readMonMap, b) }
}
function writeMonMap(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.modifiedMs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.mons; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeMonInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.membersEpoch
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  return p
}
function readMonMap(b, p, to) {
  const m = new MonMap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.modifiedMs = v; continue
      case 34: e = w.readEnd(b, p, to); v = readMonInfo(b, w.readTo, e); p = e; w.countItem(); if (m.mons === w.NONE) m.mons = [v]; else m.mons.push(v); continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.membersEpoch = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PoolSnap {
  constructor(m) {
    this.id = 0
    this.name = ''
    this.stampMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePoolSnap, m) }
  static decode(b) { return w.decode(readPoolSnap, b) }
}
function writePoolSnap(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.stampMs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  return p
}
function readPoolSnap(b, p, to) {
  const m = new PoolSnap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.stampMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PoolInfo {
  constructor(m) {
    this.id = 0
    this.name = ''
    this.type = 0
    this.size = 0
    this.minSize = 0
    this.crushRule = 0
    this.pgNum = 0
    this.pgpNum = 0
    this.flags = 0
    this.lastChange = 0
    this.createdEpoch = 0
    this.application = w.NO_ENTRIES
    this.quotaMaxBytes = 0
    this.quotaMaxObjects = 0
    this.erasureProfile = ''
    this.stripeWidth = 0
    this.createdMs = 0
    this.options = w.NO_ENTRIES
    this.snapSeq = 0
    this.removedSnaps = w.NONE
    this.poolSnaps = w.NONE
    this.pgNumTarget = 0
    this.pgpNumTarget = 0
    this.pgNumPending = 0
    this.merges = w.NONE
    this.pgNumEpoch = 0
    this.dataChunks = null
    this.codingChunks = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePoolInfo, m) }
  static decode(b) { return w.decode(readPoolInfo, b) }
}
function writePoolInfo(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.minSize
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.crushRule
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.pgNum
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.pgpNum
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.lastChange
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.createdEpoch
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.application
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 98; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.quotaMaxBytes
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.quotaMaxObjects
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  v = m.erasureProfile
  if (v != null && v !== '') { b[p++] = 122; p = w.writeText(b, p, v) }
  v = m.stripeWidth
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.options
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 146; b[p++] = 1; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.snapSeq
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU64(b, p, v) }
  { const list = m.removedSnaps; if (list != null && list.length > 0) { b[p++] = 162; b[p++] = 1; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.poolSnaps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 170; b[p++] = 1; s = p++; p = writePoolSnap(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.pgNumTarget
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.pgpNumTarget
  if (v != null && v !== 0) { b[p++] = 216; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.pgNumPending
  if (v != null && v !== 0) { b[p++] = 224; b[p++] = 1; p = w.writeU32(b, p, v) }
  { const list = m.merges; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 234; b[p++] = 1; s = p++; p = writePgMerge(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.pgNumEpoch
  if (v != null && v !== 0) { b[p++] = 240; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.dataChunks
  if (v != null) { b[p++] = 248; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.codingChunks
  if (v != null) { b[p++] = 128; b[p++] = 2; p = w.writeU32(b, p, v) }
  return p
}
function readPoolInfo(b, p, to) {
  const m = new PoolInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.id = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.size = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.minSize = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.crushRule = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNum = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgpNum = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.flags = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastChange = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.createdEpoch = v; continue
      case 98: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.application === w.NO_ENTRIES) m.application = {}
      if (k !== '__proto__') m.application[k] = v
      continue }
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxBytes = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxObjects = v; continue
      case 122: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.erasureProfile = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeWidth = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 146: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.options === w.NO_ENTRIES) m.options = {}
      if (k !== '__proto__') m.options[k] = v
      continue }
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapSeq = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.removedSnaps === w.NONE) m.removedSnaps = [v]; else m.removedSnaps.push(v); continue
      case 162: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.removedSnaps === w.NONE) m.removedSnaps = [v]; else m.removedSnaps.push(v) } w.checkEnd(p, end); continue }
      case 170: e = w.readEnd(b, p, to); v = readPoolSnap(b, w.readTo, e); p = e; w.countItem(); if (m.poolSnaps === w.NONE) m.poolSnaps = [v]; else m.poolSnaps.push(v); continue
      case 208: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNumTarget = v; continue
      case 216: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgpNumTarget = v; continue
      case 224: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNumPending = v; continue
      case 234: e = w.readEnd(b, p, to); v = readPgMerge(b, w.readTo, e); p = e; w.countItem(); if (m.merges === w.NONE) m.merges = [v]; else m.merges.push(v); continue
      case 240: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNumEpoch = v; continue
      case 248: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dataChunks = v; continue
      case 256: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.codingChunks = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgMerge {
  constructor(m) {
    this.source = 0
    this.target = 0
    this.sourceVersion = null
    this.targetVersion = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgMerge, m) }
  static decode(b) { return w.decode(readPgMerge, b) }
}
function writePgMerge(m, b, p) {
  let v, s
  v = m.source
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.target
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.sourceVersion
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.targetVersion
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readPgMerge(b, p, to) {
  const m = new PgMerge()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.source = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.target = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.sourceVersion = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.targetVersion = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ErasureProfile {
  constructor(m) {
    this.name = ''
    this.values = w.NO_ENTRIES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeErasureProfile, m) }
  static decode(b) { return w.decode(readErasureProfile, b) }
}
function writeErasureProfile(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.values
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 18; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  return p
}
function readErasureProfile(b, p, to) {
  const m = new ErasureProfile()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.values === w.NO_ENTRIES) m.values = {}
      if (k !== '__proto__') m.values[k] = v
      continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdInfo {
  constructor(m) {
    this.id = 0
    this.exists = false
    this.up = false
    this.weight = 0
    this.primaryAffinity = 0
    this.addr = null
    this.hbAddr = null
    this.uuid = ''
    this.upFrom = 0
    this.upThru = 0
    this.downAt = 0
    this.lastCleanBegin = 0
    this.lastCleanEnd = 0
    this.lostAt = 0
    this.deadEpoch = 0
    this.downStampMs = 0
    this.autoOut = false
    this.oldWeight = 0
    this.state = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdInfo, m) }
  static decode(b) { return w.decode(readOsdInfo, b) }
}
function writeOsdInfo(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.exists
  if (v != null && v !== false) { b[p++] = 16; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.up
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.weight
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.primaryAffinity
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 50; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.hbAddr
  if (v != null) { b[p++] = 58; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.uuid
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.upFrom
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  v = m.upThru
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.downAt
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.lastCleanBegin
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU32(b, p, v) }
  v = m.lastCleanEnd
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU32(b, p, v) }
  v = m.lostAt
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU32(b, p, v) }
  v = m.deadEpoch
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU32(b, p, v) }
  v = m.downStampMs
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.autoOut
  if (v != null && v !== false) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.oldWeight
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.state
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU32(b, p, v) }
  return p
}
function readOsdInfo(b, p, to) {
  const m = new OsdInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.id = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.exists = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.up = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.weight = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.primaryAffinity = v; continue
      case 50: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 58: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.hbAddr = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uuid = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.upFrom = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.upThru = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.downAt = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastCleanBegin = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastCleanEnd = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lostAt = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.deadEpoch = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.downStampMs = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.autoOut = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.oldWeight = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.state = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgOsds {
  constructor(m) {
    this.pg = null
    this.osds = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgOsds, m) }
  static decode(b) { return w.decode(readPgOsds, b) }
}
function writePgOsds(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.osds; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readPgOsds(b, p, to) {
  const m = new PgOsds()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.osds === w.NONE) m.osds = [v]; else m.osds.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.osds === w.NONE) m.osds = [v]; else m.osds.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgPrimary {
  constructor(m) {
    this.pg = null
    this.osd = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgPrimary, m) }
  static decode(b) { return w.decode(readPgPrimary, b) }
}
function writePgPrimary(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.osd
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  return p
}
function readPgPrimary(b, p, to) {
  const m = new PgPrimary()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.osd = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class UpmapItems {
  constructor(m) {
    this.pg = null
    this.from = w.NONE
    this.to = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeUpmapItems, m) }
  static decode(b) { return w.decode(readUpmapItems, b) }
}
function writeUpmapItems(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.from; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.to; if (list != null && list.length > 0) { b[p++] = 26; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readUpmapItems(b, p, to) {
  const m = new UpmapItems()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.from === w.NONE) m.from = [v]; else m.from.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.from === w.NONE) m.from = [v]; else m.from.push(v) } w.checkEnd(p, end); continue }
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.to === w.NONE) m.to = [v]; else m.to.push(v); continue
      case 26: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.to === w.NONE) m.to = [v]; else m.to.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class BlocklistEntry {
  constructor(m) {
    this.addr = ''
    this.untilMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeBlocklistEntry, m) }
  static decode(b) { return w.decode(readBlocklistEntry, b) }
}
function writeBlocklistEntry(m, b, p) {
  let v, s
  v = m.addr
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.untilMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readBlocklistEntry(b, p, to) {
  const m = new BlocklistEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.untilMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdMap {
  constructor(m) {
    this.fsid = ''
    this.epoch = 0
    this.createdMs = 0
    this.modifiedMs = 0
    this.flags = 0
    this.pools = w.NONE
    this.poolMax = 0
    this.maxOsd = 0
    this.osds = w.NONE
    this.crush = w.NO_BYTES
    this.crushVersion = 0
    this.pgTemp = w.NONE
    this.primaryTemp = w.NONE
    this.pgUpmap = w.NONE
    this.pgUpmapItems = w.NONE
    this.blocklist = w.NONE
    this.fullRatioPpm = 0
    this.backfillfullRatioPpm = 0
    this.nearfullRatioPpm = 0
    this.erasureProfiles = w.NONE
    this.minCompatClient = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdMap, m) }
  static decode(b) { return w.decode(readOsdMap, b) }
}
function writeOsdMap(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.modifiedMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.pools; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writePoolInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.poolMax
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.maxOsd
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  { const list = m.osds; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 74; s = p++; p = writeOsdInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.crush
  if (v != null && v.length > 0) { b[p++] = 82; p = w.writeBytes(b, p, v) }
  v = m.crushVersion
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  { const list = m.pgTemp; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writePgOsds(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.primaryTemp; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 106; s = p++; p = writePgPrimary(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.pgUpmap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 114; s = p++; p = writePgOsds(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.pgUpmapItems; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 122; s = p++; p = writeUpmapItems(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.blocklist; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 130; b[p++] = 1; s = p++; p = writeBlocklistEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.fullRatioPpm
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.backfillfullRatioPpm
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.nearfullRatioPpm
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU32(b, p, v) }
  { const list = m.erasureProfiles; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 250; b[p++] = 1; s = p++; p = writeErasureProfile(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.minCompatClient
  if (v != null) { b[p++] = 136; b[p++] = 2; p = w.writeU32(b, p, v) }
  return p
}
function readOsdMap(b, p, to) {
  const m = new OsdMap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.modifiedMs = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.flags = v; continue
      case 50: e = w.readEnd(b, p, to); v = readPoolInfo(b, w.readTo, e); p = e; w.countItem(); if (m.pools === w.NONE) m.pools = [v]; else m.pools.push(v); continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.poolMax = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxOsd = v; continue
      case 74: e = w.readEnd(b, p, to); v = readOsdInfo(b, w.readTo, e); p = e; w.countItem(); if (m.osds === w.NONE) m.osds = [v]; else m.osds.push(v); continue
      case 82: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.crush = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.crushVersion = v; continue
      case 98: e = w.readEnd(b, p, to); v = readPgOsds(b, w.readTo, e); p = e; w.countItem(); if (m.pgTemp === w.NONE) m.pgTemp = [v]; else m.pgTemp.push(v); continue
      case 106: e = w.readEnd(b, p, to); v = readPgPrimary(b, w.readTo, e); p = e; w.countItem(); if (m.primaryTemp === w.NONE) m.primaryTemp = [v]; else m.primaryTemp.push(v); continue
      case 114: e = w.readEnd(b, p, to); v = readPgOsds(b, w.readTo, e); p = e; w.countItem(); if (m.pgUpmap === w.NONE) m.pgUpmap = [v]; else m.pgUpmap.push(v); continue
      case 122: e = w.readEnd(b, p, to); v = readUpmapItems(b, w.readTo, e); p = e; w.countItem(); if (m.pgUpmapItems === w.NONE) m.pgUpmapItems = [v]; else m.pgUpmapItems.push(v); continue
      case 130: e = w.readEnd(b, p, to); v = readBlocklistEntry(b, w.readTo, e); p = e; w.countItem(); if (m.blocklist === w.NONE) m.blocklist = [v]; else m.blocklist.push(v); continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.fullRatioPpm = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.backfillfullRatioPpm = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nearfullRatioPpm = v; continue
      case 250: e = w.readEnd(b, p, to); v = readErasureProfile(b, w.readTo, e); p = e; w.countItem(); if (m.erasureProfiles === w.NONE) m.erasureProfiles = [v]; else m.erasureProfiles.push(v); continue
      case 264: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.minCompatClient = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdMapIncremental {
  constructor(m) {
    this.fsid = ''
    this.epoch = 0
    this.modifiedMs = 0
    this.full = null
    this.newFlags = null
    this.newPools = w.NONE
    this.oldPools = w.NONE
    this.newMaxOsd = null
    this.newOsds = w.NONE
    this.removedOsds = w.NONE
    this.crush = null
    this.newPgTemp = w.NONE
    this.newPrimaryTemp = w.NONE
    this.newPgUpmap = w.NONE
    this.oldPgUpmap = w.NONE
    this.newPgUpmapItems = w.NONE
    this.oldPgUpmapItems = w.NONE
    this.newBlocklist = w.NONE
    this.oldBlocklist = w.NONE
    this.fullRatioPpm = null
    this.backfillfullRatioPpm = null
    this.nearfullRatioPpm = null
    this.newErasureProfiles = w.NONE
    this.oldErasureProfiles = w.NONE
    this.minCompatClient = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdMapIncremental, m) }
  static decode(b) { return w.decode(readOsdMapIncremental, b) }
}
function writeOsdMapIncremental(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.modifiedMs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.full
  if (v != null) { b[p++] = 34; s = p++; p = writeOsdMap(v, b, p); p = w.writeLength(b, s, p) }
  v = m.newFlags
  if (v != null) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.newPools; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writePoolInfo(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.oldPools; if (list != null && list.length > 0) { b[p++] = 58; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.newMaxOsd
  if (v != null) { b[p++] = 64; p = w.writeU32(b, p, v) }
  { const list = m.newOsds; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 74; s = p++; p = writeOsdInfo(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.removedOsds; if (list != null && list.length > 0) { b[p++] = 82; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.crush
  if (v != null) { b[p++] = 90; p = w.writeBytes(b, p, v) }
  { const list = m.newPgTemp; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writePgOsds(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.newPrimaryTemp; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 106; s = p++; p = writePgPrimary(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.newPgUpmap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 114; s = p++; p = writePgOsds(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.oldPgUpmap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 122; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.newPgUpmapItems; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 130; b[p++] = 1; s = p++; p = writeUpmapItems(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.oldPgUpmapItems; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 138; b[p++] = 1; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.newBlocklist; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 146; b[p++] = 1; s = p++; p = writeBlocklistEntry(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.oldBlocklist; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 154; b[p++] = 1; p = w.writeText(b, p, v) } }
  v = m.fullRatioPpm
  if (v != null) { b[p++] = 160; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.backfillfullRatioPpm
  if (v != null) { b[p++] = 168; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.nearfullRatioPpm
  if (v != null) { b[p++] = 176; b[p++] = 1; p = w.writeU32(b, p, v) }
  { const list = m.newErasureProfiles; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 250; b[p++] = 1; s = p++; p = writeErasureProfile(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.oldErasureProfiles; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 130; b[p++] = 2; p = w.writeText(b, p, v) } }
  v = m.minCompatClient
  if (v != null) { b[p++] = 136; b[p++] = 2; p = w.writeU32(b, p, v) }
  return p
}
function readOsdMapIncremental(b, p, to) {
  const m = new OsdMapIncremental()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.modifiedMs = v; continue
      case 34: e = w.readEnd(b, p, to); v = readOsdMap(b, w.readTo, e); p = e; m.full = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.newFlags = v; continue
      case 50: e = w.readEnd(b, p, to); v = readPoolInfo(b, w.readTo, e); p = e; w.countItem(); if (m.newPools === w.NONE) m.newPools = [v]; else m.newPools.push(v); continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.oldPools === w.NONE) m.oldPools = [v]; else m.oldPools.push(v); continue
      case 58: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.oldPools === w.NONE) m.oldPools = [v]; else m.oldPools.push(v) } w.checkEnd(p, end); continue }
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.newMaxOsd = v; continue
      case 74: e = w.readEnd(b, p, to); v = readOsdInfo(b, w.readTo, e); p = e; w.countItem(); if (m.newOsds === w.NONE) m.newOsds = [v]; else m.newOsds.push(v); continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.removedOsds === w.NONE) m.removedOsds = [v]; else m.removedOsds.push(v); continue
      case 82: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.removedOsds === w.NONE) m.removedOsds = [v]; else m.removedOsds.push(v) } w.checkEnd(p, end); continue }
      case 90: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.crush = v; continue
      case 98: e = w.readEnd(b, p, to); v = readPgOsds(b, w.readTo, e); p = e; w.countItem(); if (m.newPgTemp === w.NONE) m.newPgTemp = [v]; else m.newPgTemp.push(v); continue
      case 106: e = w.readEnd(b, p, to); v = readPgPrimary(b, w.readTo, e); p = e; w.countItem(); if (m.newPrimaryTemp === w.NONE) m.newPrimaryTemp = [v]; else m.newPrimaryTemp.push(v); continue
      case 114: e = w.readEnd(b, p, to); v = readPgOsds(b, w.readTo, e); p = e; w.countItem(); if (m.newPgUpmap === w.NONE) m.newPgUpmap = [v]; else m.newPgUpmap.push(v); continue
      case 122: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; w.countItem(); if (m.oldPgUpmap === w.NONE) m.oldPgUpmap = [v]; else m.oldPgUpmap.push(v); continue
      case 130: e = w.readEnd(b, p, to); v = readUpmapItems(b, w.readTo, e); p = e; w.countItem(); if (m.newPgUpmapItems === w.NONE) m.newPgUpmapItems = [v]; else m.newPgUpmapItems.push(v); continue
      case 138: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; w.countItem(); if (m.oldPgUpmapItems === w.NONE) m.oldPgUpmapItems = [v]; else m.oldPgUpmapItems.push(v); continue
      case 146: e = w.readEnd(b, p, to); v = readBlocklistEntry(b, w.readTo, e); p = e; w.countItem(); if (m.newBlocklist === w.NONE) m.newBlocklist = [v]; else m.newBlocklist.push(v); continue
      case 154: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.oldBlocklist === w.NONE) m.oldBlocklist = [v]; else m.oldBlocklist.push(v); continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.fullRatioPpm = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.backfillfullRatioPpm = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nearfullRatioPpm = v; continue
      case 250: e = w.readEnd(b, p, to); v = readErasureProfile(b, w.readTo, e); p = e; w.countItem(); if (m.newErasureProfiles === w.NONE) m.newErasureProfiles = [v]; else m.newErasureProfiles.push(v); continue
      case 258: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.oldErasureProfiles === w.NONE) m.oldErasureProfiles = [v]; else m.oldErasureProfiles.push(v); continue
      case 264: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.minCompatClient = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgScrubInfo {
  constructor(m) {
    this.lastScrub = null
    this.lastScrubMs = 0
    this.lastDeepScrub = null
    this.lastDeepScrubMs = 0
    this.lastCleanScrubMs = 0
    this.shallowErrors = 0
    this.deepErrors = 0
    this.repaired = 0
    this.omapBytes = 0
    this.omapKeys = 0
    this.largeOmapObjects = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgScrubInfo, m) }
  static decode(b) { return w.decode(readPgScrubInfo, b) }
}
function writePgScrubInfo(m, b, p) {
  let v, s
  v = m.lastScrub
  if (v != null) { b[p++] = 10; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastScrubMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.lastDeepScrub
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastDeepScrubMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.lastCleanScrubMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.shallowErrors
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.deepErrors
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.repaired
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.omapBytes
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.omapKeys
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.largeOmapObjects
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  return p
}
function readPgScrubInfo(b, p, to) {
  const m = new PgScrubInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastScrub = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastScrubMs = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastDeepScrub = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastDeepScrubMs = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastCleanScrubMs = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.shallowErrors = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.deepErrors = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.repaired = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapBytes = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapKeys = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.largeOmapObjects = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdScrub {
  constructor(m) {
    this.fsid = ''
    this.epoch = 0
    this.pgs = w.NONE
    this.deep = false
    this.repair = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdScrub, m) }
  static decode(b) { return w.decode(readOsdScrub, b) }
}
function writeOsdScrub(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.pgs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.deep
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.repair
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readOsdScrub(b, p, to) {
  const m = new OsdScrub()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; w.countItem(); if (m.pgs === w.NONE) m.pgs = [v]; else m.pgs.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.deep = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.repair = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubReserve {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.kind = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubReserve, m) }
  static decode(b) { return w.decode(readScrubReserve, b) }
}
function writeScrubReserve(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.kind
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readScrubReserve(b, p, to) {
  const m = new ScrubReserve()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.kind = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubMapRequest {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.tid = 0
    this.after = null
    this.until = null
    this.deep = false
    this.stride = 0
    this.objects = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubMapRequest, m) }
  static decode(b) { return w.decode(readScrubMapRequest, b) }
}
function writeScrubMapRequest(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.after
  if (v != null) { b[p++] = 34; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.until
  if (v != null) { b[p++] = 42; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.deep
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.stride
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  { const list = m.objects; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readScrubMapRequest(b, p, to) {
  const m = new ScrubMapRequest()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.after = v; continue
      case 42: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.until = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.deep = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stride = v; continue
      case 66: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; w.countItem(); if (m.objects === w.NONE) m.objects = [v]; else m.objects.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubObject {
  constructor(m) {
    this.oid = null
    this.size = 0
    this.record = w.NO_BYTES
    this.attrs = w.NONE
    this.dataDigest = null
    this.omapDigest = null
    this.statError = false
    this.readError = false
    this.omapBytes = 0
    this.omapKeys = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubObject, m) }
  static decode(b) { return w.decode(readScrubObject, b) }
}
function writeScrubObject(m, b, p) {
  let v, s
  v = m.oid
  if (v != null) { b[p++] = 10; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.record
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeScrubAttr(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.dataDigest
  if (v != null) { b[p++] = 45; p = w.writeFixed32(b, p, v) }
  v = m.omapDigest
  if (v != null) { b[p++] = 53; p = w.writeFixed32(b, p, v) }
  v = m.statError
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.readError
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.omapBytes
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.omapKeys
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  return p
}
function readScrubObject(b, p, to) {
  const m = new ScrubObject()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.record = v; continue
      case 34: e = w.readEnd(b, p, to); v = readScrubAttr(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 45: v = w.readFixed32(b, p); p += 4; m.dataDigest = v; continue
      case 53: v = w.readFixed32(b, p); p += 4; m.omapDigest = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.statError = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.readError = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapBytes = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapKeys = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubAttr {
  constructor(m) {
    this.name = ''
    this.digest = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubAttr, m) }
  static decode(b) { return w.decode(readScrubAttr, b) }
}
function writeScrubAttr(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.digest
  if (v != null && v !== 0) { b[p++] = 21; p = w.writeFixed32(b, p, v) }
  return p
}
function readScrubAttr(b, p, to) {
  const m = new ScrubAttr()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 21: v = w.readFixed32(b, p); p += 4; m.digest = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubLogged {
  constructor(m) {
    this.oid = null
    this.version = null
    this.removed = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubLogged, m) }
  static decode(b) { return w.decode(readScrubLogged, b) }
}
function writeScrubLogged(m, b, p) {
  let v, s
  v = m.oid
  if (v != null) { b[p++] = 10; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.removed
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readScrubLogged(b, p, to) {
  const m = new ScrubLogged()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.removed = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScrubMap {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.tid = 0
    this.objects = w.NONE
    this.result = 0
    this.logged = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScrubMap, m) }
  static decode(b) { return w.decode(readScrubMap, b) }
}
function writeScrubMap(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.objects; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeScrubObject(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeS32(b, p, v) }
  { const list = m.logged; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writeScrubLogged(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readScrubMap(b, p, to) {
  const m = new ScrubMap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readScrubObject(b, w.readTo, e); p = e; w.countItem(); if (m.objects === w.NONE) m.objects = [v]; else m.objects.push(v); continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 50: e = w.readEnd(b, p, to); v = readScrubLogged(b, w.readTo, e); p = e; w.countItem(); if (m.logged === w.NONE) m.logged = [v]; else m.logged.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockLocker {
  constructor(m) {
    this.client = ''
    this.addr = ''
    this.cookie = ''
    this.description = ''
    this.expiresMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockLocker, m) }
  static decode(b) { return w.decode(readLockLocker, b) }
}
function writeLockLocker(m, b, p) {
  let v, s
  v = m.client
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.description
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.expiresMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readLockLocker(b, p, to) {
  const m = new LockLocker()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.description = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expiresMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockState {
  constructor(m) {
    this.type = 0
    this.tag = ''
    this.lockers = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockState, m) }
  static decode(b) { return w.decode(readLockState, b) }
}
function writeLockState(m, b, p) {
  let v, s
  v = m.type
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  { const list = m.lockers; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeLockLocker(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readLockState(b, p, to) {
  const m = new LockState()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 26: e = w.readEnd(b, p, to); v = readLockLocker(b, w.readTo, e); p = e; w.countItem(); if (m.lockers === w.NONE) m.lockers = [v]; else m.lockers.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockLockOp {
  constructor(m) {
    this.name = ''
    this.type = 0
    this.cookie = ''
    this.tag = ''
    this.description = ''
    this.durationMs = 0
    this.flags = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockLockOp, m) }
  static decode(b) { return w.decode(readLockLockOp, b) }
}
function writeLockLockOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.description
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.durationMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  return p
}
function readLockLockOp(b, p, to) {
  const m = new LockLockOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.description = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.durationMs = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.flags = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockUnlockOp {
  constructor(m) {
    this.name = ''
    this.cookie = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockUnlockOp, m) }
  static decode(b) { return w.decode(readLockUnlockOp, b) }
}
function writeLockUnlockOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readLockUnlockOp(b, p, to) {
  const m = new LockUnlockOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockBreakOp {
  constructor(m) {
    this.name = ''
    this.client = ''
    this.addr = ''
    this.cookie = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockBreakOp, m) }
  static decode(b) { return w.decode(readLockBreakOp, b) }
}
function writeLockBreakOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.client
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.addr
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  return p
}
function readLockBreakOp(b, p, to) {
  const m = new LockBreakOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.addr = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockGetInfoOp {
  constructor(m) {
    this.name = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockGetInfoOp, m) }
  static decode(b) { return w.decode(readLockGetInfoOp, b) }
}
function writeLockGetInfoOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  return p
}
function readLockGetInfoOp(b, p, to) {
  const m = new LockGetInfoOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockAssertOp {
  constructor(m) {
    this.name = ''
    this.type = 0
    this.cookie = ''
    this.tag = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockAssertOp, m) }
  static decode(b) { return w.decode(readLockAssertOp, b) }
}
function writeLockAssertOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  return p
}
function readLockAssertOp(b, p, to) {
  const m = new LockAssertOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockSetCookieOp {
  constructor(m) {
    this.name = ''
    this.type = 0
    this.cookie = ''
    this.tag = ''
    this.newCookie = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockSetCookieOp, m) }
  static decode(b) { return w.decode(readLockSetCookieOp, b) }
}
function writeLockSetCookieOp(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.cookie
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.newCookie
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readLockSetCookieOp(b, p, to) {
  const m = new LockSetCookieOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cookie = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.newCookie = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LockNames {
  constructor(m) {
    this.names = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLockNames, m) }
  static decode(b) { return w.decode(readLockNames, b) }
}
function writeLockNames(m, b, p) {
  let v, s
  { const list = m.names; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; p = w.writeText(b, p, v) } }
  return p
}
function readLockNames(b, p, to) {
  const m = new LockNames()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.names === w.NONE) m.names = [v]; else m.names.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RefcountOp {
  constructor(m) {
    this.tag = ''
    this.implicitRef = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRefcountOp, m) }
  static decode(b) { return w.decode(readRefcountOp, b) }
}
function writeRefcountOp(m, b, p) {
  let v, s
  v = m.tag
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.implicitRef
  if (v != null && v !== false) { b[p++] = 16; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRefcountOp(b, p, to) {
  const m = new RefcountOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.implicitRef = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RefcountRefs {
  constructor(m) {
    this.refs = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRefcountRefs, m) }
  static decode(b) { return w.decode(readRefcountRefs, b) }
}
function writeRefcountRefs(m, b, p) {
  let v, s
  { const list = m.refs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; p = w.writeText(b, p, v) } }
  return p
}
function readRefcountRefs(b, p, to) {
  const m = new RefcountRefs()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.refs === w.NONE) m.refs = [v]; else m.refs.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RefcountState {
  constructor(m) {
    this.refs = w.NONE
    this.retired = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRefcountState, m) }
  static decode(b) { return w.decode(readRefcountState, b) }
}
function writeRefcountState(m, b, p) {
  let v, s
  { const list = m.refs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; p = w.writeText(b, p, v) } }
  { const list = m.retired; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; p = w.writeText(b, p, v) } }
  return p
}
function readRefcountState(b, p, to) {
  const m = new RefcountState()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.refs === w.NONE) m.refs = [v]; else m.refs.push(v); continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.retired === w.NONE) m.retired = [v]; else m.retired.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class NumopsOp {
  constructor(m) {
    this.key = ''
    this.value = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeNumopsOp, m) }
  static decode(b) { return w.decode(readNumopsOp, b) }
}
function writeNumopsOp(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readNumopsOp(b, p, to) {
  const m = new NumopsOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class VersionState {
  constructor(m) {
    this.ver = 0
    this.tag = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeVersionState, m) }
  static decode(b) { return w.decode(readVersionState, b) }
}
function writeVersionState(m, b, p) {
  let v, s
  v = m.ver
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readVersionState(b, p, to) {
  const m = new VersionState()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ver = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class VersionCond {
  constructor(m) {
    this.ver = 0
    this.tag = ''
    this.cond = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeVersionCond, m) }
  static decode(b) { return w.decode(readVersionCond, b) }
}
function writeVersionCond(m, b, p) {
  let v, s
  v = m.ver
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.cond
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readVersionCond(b, p, to) {
  const m = new VersionCond()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ver = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.cond = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class VersionConds {
  constructor(m) {
    this.conds = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeVersionConds, m) }
  static decode(b) { return w.decode(readVersionConds, b) }
}
function writeVersionConds(m, b, p) {
  let v, s
  { const list = m.conds; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeVersionCond(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readVersionConds(b, p, to) {
  const m = new VersionConds()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readVersionCond(b, w.readTo, e); p = e; w.countItem(); if (m.conds === w.NONE) m.conds = [v]; else m.conds.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClsLogEntry {
  constructor(m) {
    this.id = ''
    this.section = ''
    this.name = ''
    this.timeMs = 0
    this.data = w.NO_BYTES
    this.timeNs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClsLogEntry, m) }
  static decode(b) { return w.decode(readClsLogEntry, b) }
}
function writeClsLogEntry(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.section
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.timeMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.data
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  v = m.timeNs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  return p
}
function readClsLogEntry(b, p, to) {
  const m = new ClsLogEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.section = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.timeMs = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.data = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.timeNs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogHeader {
  constructor(m) {
    this.maxMarker = ''
    this.maxTimeMs = 0
    this.count = 0
    this.maxTimeNs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogHeader, m) }
  static decode(b) { return w.decode(readLogHeader, b) }
}
function writeLogHeader(m, b, p) {
  let v, s
  v = m.maxMarker
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.maxTimeMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.count
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.maxTimeNs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  return p
}
function readLogHeader(b, p, to) {
  const m = new LogHeader()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.maxMarker = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxTimeMs = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.count = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxTimeNs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogAddOp {
  constructor(m) {
    this.entries = w.NONE
    this.monotonicInc = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogAddOp, m) }
  static decode(b) { return w.decode(readLogAddOp, b) }
}
function writeLogAddOp(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeClsLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.monotonicInc
  if (v != null && v !== false) { b[p++] = 16; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readLogAddOp(b, p, to) {
  const m = new LogAddOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readClsLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.monotonicInc = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogListOp {
  constructor(m) {
    this.fromMs = 0
    this.toMs = 0
    this.marker = ''
    this.max = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogListOp, m) }
  static decode(b) { return w.decode(readLogListOp, b) }
}
function writeLogListOp(m, b, p) {
  let v, s
  v = m.fromMs
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.toMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.marker
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  return p
}
function readLogListOp(b, p, to) {
  const m = new LogListOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.fromMs = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.toMs = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.marker = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogListReply {
  constructor(m) {
    this.entries = w.NONE
    this.marker = ''
    this.truncated = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogListReply, m) }
  static decode(b) { return w.decode(readLogListReply, b) }
}
function writeLogListReply(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeClsLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.marker
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.truncated
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readLogListReply(b, p, to) {
  const m = new LogListReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readClsLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.marker = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.truncated = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LogTrimOp {
  constructor(m) {
    this.fromMs = 0
    this.toMs = 0
    this.fromMarker = ''
    this.toMarker = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLogTrimOp, m) }
  static decode(b) { return w.decode(readLogTrimOp, b) }
}
function writeLogTrimOp(m, b, p) {
  let v, s
  v = m.fromMs
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.toMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.fromMarker
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.toMarker
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  return p
}
function readLogTrimOp(b, p, to) {
  const m = new LogTrimOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.fromMs = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.toMs = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fromMarker = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.toMarker = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CasRef {
  constructor(m) {
    this.source = ''
    this.count = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCasRef, m) }
  static decode(b) { return w.decode(readCasRef, b) }
}
function writeCasRef(m, b, p) {
  let v, s
  v = m.source
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.count
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  return p
}
function readCasRef(b, p, to) {
  const m = new CasRef()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.source = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.count = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CasRefs {
  constructor(m) {
    this.refs = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCasRefs, m) }
  static decode(b) { return w.decode(readCasRefs, b) }
}
function writeCasRefs(m, b, p) {
  let v, s
  { const list = m.refs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeCasRef(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readCasRefs(b, p, to) {
  const m = new CasRefs()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readCasRef(b, w.readTo, e); p = e; w.countItem(); if (m.refs === w.NONE) m.refs = [v]; else m.refs.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CasOp {
  constructor(m) {
    this.source = ''
    this.data = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCasOp, m) }
  static decode(b) { return w.decode(readCasOp, b) }
}
function writeCasOp(m, b, p) {
  let v, s
  v = m.source
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.data
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readCasOp(b, p, to) {
  const m = new CasOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.source = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.data = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwPrepareOp {
  constructor(m) {
    this.key = ''
    this.tag = ''
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwPrepareOp, m) }
  static decode(b) { return w.decode(readRgwPrepareOp, b) }
}
function writeRgwPrepareOp(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readRgwPrepareOp(b, p, to) {
  const m = new RgwPrepareOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwCompleteOp {
  constructor(m) {
    this.key = ''
    this.tag = ''
    this.kind = 0
    this.version = 0
    this.entry = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwCompleteOp, m) }
  static decode(b) { return w.decode(readRgwCompleteOp, b) }
}
function writeRgwCompleteOp(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.kind
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.entry
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  return p
}
function readRgwCompleteOp(b, p, to) {
  const m = new RgwCompleteOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.kind = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.entry = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwListOp {
  constructor(m) {
    this.prefix = ''
    this.marker = ''
    this.max = 0
    this.delimiter = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwListOp, m) }
  static decode(b) { return w.decode(readRgwListOp, b) }
}
function writeRgwListOp(m, b, p) {
  let v, s
  v = m.prefix
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.marker
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.delimiter
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  return p
}
function readRgwListOp(b, p, to) {
  const m = new RgwListOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.prefix = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.marker = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.delimiter = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwIndexEntry {
  constructor(m) {
    this.key = ''
    this.version = 0
    this.entry = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwIndexEntry, m) }
  static decode(b) { return w.decode(readRgwIndexEntry, b) }
}
function writeRgwIndexEntry(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.entry
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readRgwIndexEntry(b, p, to) {
  const m = new RgwIndexEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.entry = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwListReply {
  constructor(m) {
    this.entries = w.NONE
    this.truncated = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwListReply, m) }
  static decode(b) { return w.decode(readRgwListReply, b) }
}
function writeRgwListReply(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeRgwIndexEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.truncated
  if (v != null && v !== false) { b[p++] = 16; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwListReply(b, p, to) {
  const m = new RgwListReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readRgwIndexEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.truncated = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsInfo {
  constructor(m) {
    this.name = ''
    this.gid = 0
    this.addr = null
    this.radosAddr = ''
    this.state = ''
    this.rank = 0
    this.incarnation = 0
    this.stateSeq = 0
    this.bootMs = 0
    this.fscid = 0
    this.health = w.NONE
    this.laggySinceMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsInfo, m) }
  static decode(b) { return w.decode(readMdsInfo, b) }
}
function writeMdsInfo(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 26; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.radosAddr
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.state
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.rank
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeS32(b, p, v) }
  v = m.incarnation
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.stateSeq
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.bootMs
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.fscid
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  { const list = m.health; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 90; p = w.writeText(b, p, v) } }
  v = m.laggySinceMs
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  return p
}
function readMdsInfo(b, p, to) {
  const m = new MdsInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.gid = v; continue
      case 26: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.radosAddr = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.state = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rank = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.incarnation = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.stateSeq = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bootMs = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.fscid = v; continue
      case 90: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.health === w.NONE) m.health = [v]; else m.health.push(v); continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.laggySinceMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsMap {
  constructor(m) {
    this.fscid = 0
    this.name = ''
    this.epoch = 0
    this.createdMs = 0
    this.modifiedMs = 0
    this.dataPools = w.NONE
    this.metadataPool = 0
    this.maxMds = 0
    this.maxFileSize = 0
    this.sessionTimeoutMs = 0
    this.sessionAutocloseMs = 0
    this.upRanks = w.NONE
    this.failed = w.NONE
    this.damaged = w.NONE
    this.stopped = w.NONE
    this.flags = 0
    this.lastFailureOsdEpoch = 0
    this.options = w.NO_ENTRIES
    this.incarnations = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsMap, m) }
  static decode(b) { return w.decode(readMdsMap, b) }
}
function writeMdsMap(m, b, p) {
  let v, s
  v = m.fscid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.modifiedMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.dataPools; if (list != null && list.length > 0) { b[p++] = 50; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.metadataPool
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.maxMds
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.maxFileSize
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.sessionTimeoutMs
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.sessionAutocloseMs
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  { const list = m.upRanks; if (list != null && list.length > 0) { b[p++] = 98; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.failed; if (list != null && list.length > 0) { b[p++] = 106; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.damaged; if (list != null && list.length > 0) { b[p++] = 114; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.stopped; if (list != null && list.length > 0) { b[p++] = 122; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.lastFailureOsdEpoch
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.options
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 146; b[p++] = 1; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.incarnations
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU64(b, p, v) }
  return p
}
function readMdsMap(b, p, to) {
  const m = new MdsMap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.fscid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.modifiedMs = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.dataPools === w.NONE) m.dataPools = [v]; else m.dataPools.push(v); continue
      case 50: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.dataPools === w.NONE) m.dataPools = [v]; else m.dataPools.push(v) } w.checkEnd(p, end); continue }
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.metadataPool = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxMds = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxFileSize = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.sessionTimeoutMs = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.sessionAutocloseMs = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.upRanks === w.NONE) m.upRanks = [v]; else m.upRanks.push(v); continue
      case 98: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.upRanks === w.NONE) m.upRanks = [v]; else m.upRanks.push(v) } w.checkEnd(p, end); continue }
      case 104: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.failed === w.NONE) m.failed = [v]; else m.failed.push(v); continue
      case 106: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.failed === w.NONE) m.failed = [v]; else m.failed.push(v) } w.checkEnd(p, end); continue }
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.damaged === w.NONE) m.damaged = [v]; else m.damaged.push(v); continue
      case 114: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.damaged === w.NONE) m.damaged = [v]; else m.damaged.push(v) } w.checkEnd(p, end); continue }
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.stopped === w.NONE) m.stopped = [v]; else m.stopped.push(v); continue
      case 122: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.stopped === w.NONE) m.stopped = [v]; else m.stopped.push(v) } w.checkEnd(p, end); continue }
      case 128: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.flags = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastFailureOsdEpoch = v; continue
      case 146: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.options === w.NO_ENTRIES) m.options = {}
      if (k !== '__proto__') m.options[k] = v
      continue }
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.incarnations = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class FsMap {
  constructor(m) {
    this.epoch = 0
    this.filesystems = w.NONE
    this.daemons = w.NONE
    this.nextFscid = 0
    this.fsid = ''
    this.modifiedMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeFsMap, m) }
  static decode(b) { return w.decode(readFsMap, b) }
}
function writeFsMap(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  { const list = m.filesystems; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeMdsMap(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.daemons; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeMdsInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.nextFscid
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.modifiedMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  return p
}
function readFsMap(b, p, to) {
  const m = new FsMap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readMdsMap(b, w.readTo, e); p = e; w.countItem(); if (m.filesystems === w.NONE) m.filesystems = [v]; else m.filesystems.push(v); continue
      case 26: e = w.readEnd(b, p, to); v = readMdsInfo(b, w.readTo, e); p = e; w.countItem(); if (m.daemons === w.NONE) m.daemons = [v]; else m.daemons.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nextFscid = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.modifiedMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class FsMaps {
  constructor(m) {
    this.map = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeFsMaps, m) }
  static decode(b) { return w.decode(readFsMaps, b) }
}
function writeFsMaps(m, b, p) {
  let v, s
  v = m.map
  if (v != null) { b[p++] = 10; s = p++; p = writeFsMap(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readFsMaps(b, p, to) {
  const m = new FsMaps()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readFsMap(b, w.readTo, e); p = e; m.map = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsBeacon {
  constructor(m) {
    this.fsid = ''
    this.gid = 0
    this.name = ''
    this.addr = null
    this.radosAddr = ''
    this.state = ''
    this.seq = 0
    this.epoch = 0
    this.metadata = w.NO_ENTRIES
    this.health = w.NONE
    this.stopping = false
    this.damage = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsBeacon, m) }
  static decode(b) { return w.decode(readMdsBeacon, b) }
}
function writeMdsBeacon(m, b, p) {
  let v, s
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 34; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.radosAddr
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.state
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.metadata
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 74; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  { const list = m.health; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 82; p = w.writeText(b, p, v) } }
  v = m.stopping
  if (v != null && v !== false) { b[p++] = 88; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.damage
  if (v != null && v !== '') { b[p++] = 98; p = w.writeText(b, p, v) }
  return p
}
function readMdsBeacon(b, p, to) {
  const m = new MdsBeacon()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.gid = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 34: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.radosAddr = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.state = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 74: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.metadata === w.NO_ENTRIES) m.metadata = {}
      if (k !== '__proto__') m.metadata[k] = v
      continue }
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.health === w.NONE) m.health = [v]; else m.health.push(v); continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.stopping = v; continue
      case 98: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.damage = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsFailure {
  constructor(m) {
    this.gid = 0
    this.reporter = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsFailure, m) }
  static decode(b) { return w.decode(readMdsFailure, b) }
}
function writeMdsFailure(m, b, p) {
  let v, s
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.reporter
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMdsFailure(b, p, to) {
  const m = new MdsFailure()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.gid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.reporter = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsBeaconReply {
  constructor(m) {
    this.seq = 0
    this.epoch = 0
    this.state = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsBeaconReply, m) }
  static decode(b) { return w.decode(readMdsBeaconReply, b) }
}
function writeMdsBeaconReply(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.state
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readMdsBeaconReply(b, p, to) {
  const m = new MdsBeaconReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.state = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class FileLayout {
  constructor(m) {
    this.stripeUnit = 0
    this.stripeCount = 0
    this.objectSize = 0
    this.pool = 0
    this.poolNamespace = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeFileLayout, m) }
  static decode(b) { return w.decode(readFileLayout, b) }
}
function writeFileLayout(m, b, p) {
  let v, s
  v = m.stripeUnit
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.stripeCount
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.objectSize
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.pool
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.poolNamespace
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  return p
}
function readFileLayout(b, p, to) {
  const m = new FileLayout()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeUnit = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeCount = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.objectSize = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pool = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.poolNamespace = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class TimeSpec {
  constructor(m) {
    this.sec = 0
    this.nsec = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeTimeSpec, m) }
  static decode(b) { return w.decode(readTimeSpec, b) }
}
function writeTimeSpec(m, b, p) {
  let v
  v = m.sec
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.nsec
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  return p
}
function readTimeSpec(b, p, to) {
  const m = new TimeSpec()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readI64(b, p, v); p = w.readTo }; m.sec = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nsec = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RStat {
  constructor(m) {
    this.rbytes = 0
    this.rfiles = 0
    this.rsubdirs = 0
    this.rctime = null
    this.rsnaps = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRStat, m) }
  static decode(b) { return w.decode(readRStat, b) }
}
function writeRStat(m, b, p) {
  let v, s
  v = m.rbytes
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.rfiles
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.rsubdirs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.rctime
  if (v != null) { b[p++] = 34; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.rsnaps
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readRStat(b, p, to) {
  const m = new RStat()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.rbytes = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.rfiles = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.rsubdirs = v; continue
      case 34: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.rctime = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.rsnaps = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsSnapContext {
  constructor(m) {
    this.seq = 0
    this.snaps = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsSnapContext, m) }
  static decode(b) { return w.decode(readMdsSnapContext, b) }
}
function writeMdsSnapContext(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readMdsSnapContext(b, p, to) {
  const m = new MdsSnapContext()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class InodeStat {
  constructor(m) {
    this.ino = 0
    this.snapid = 0
    this.version = 0
    this.mode = 0
    this.uid = 0
    this.gid = 0
    this.nlink = 0
    this.size = 0
    this.maxSize = 0
    this.mtime = null
    this.ctime = null
    this.atime = null
    this.btime = null
    this.timeWarpSeq = 0
    this.truncateSeq = 0
    this.layout = null
    this.symlink = ''
    this.xattrs = w.NONE
    this.xattrVersion = 0
    this.files = 0
    this.subdirs = 0
    this.rstat = null
    this.quotaMaxBytes = 0
    this.quotaMaxFiles = 0
    this.snapContext = null
    this.rdev = 0
    this.cap = null
    this.quotaIno = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeInodeStat, m) }
  static decode(b) { return w.decode(readInodeStat, b) }
}
function writeInodeStat(m, b, p) {
  let v, s
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.mode
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.uid
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.nlink
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.maxSize
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.mtime
  if (v != null) { b[p++] = 82; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.ctime
  if (v != null) { b[p++] = 90; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.atime
  if (v != null) { b[p++] = 98; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.btime
  if (v != null) { b[p++] = 106; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.timeWarpSeq
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  v = m.truncateSeq
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU64(b, p, v) }
  v = m.layout
  if (v != null) { b[p++] = 130; b[p++] = 1; s = p++; p = writeFileLayout(v, b, p); p = w.writeLength(b, s, p) }
  v = m.symlink
  if (v != null && v !== '') { b[p++] = 138; b[p++] = 1; p = w.writeText(b, p, v) }
  { const list = m.xattrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 146; b[p++] = 1; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.xattrVersion
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.files
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.subdirs
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.rstat
  if (v != null) { b[p++] = 178; b[p++] = 1; s = p++; p = writeRStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.quotaMaxBytes
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.quotaMaxFiles
  if (v != null && v !== 0) { b[p++] = 192; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.snapContext
  if (v != null) { b[p++] = 202; b[p++] = 1; s = p++; p = writeMdsSnapContext(v, b, p); p = w.writeLength(b, s, p) }
  v = m.rdev
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.cap
  if (v != null) { b[p++] = 218; b[p++] = 1; s = p++; p = writeCapGrant(v, b, p); p = w.writeLength(b, s, p) }
  v = m.quotaIno
  if (v != null && v !== 0) { b[p++] = 224; b[p++] = 1; p = w.writeU64(b, p, v) }
  return p
}
function readInodeStat(b, p, to) {
  const m = new InodeStat()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mode = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.uid = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.gid = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nlink = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxSize = v; continue
      case 82: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.mtime = v; continue
      case 90: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.ctime = v; continue
      case 98: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.atime = v; continue
      case 106: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.btime = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.timeWarpSeq = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.truncateSeq = v; continue
      case 130: e = w.readEnd(b, p, to); v = readFileLayout(b, w.readTo, e); p = e; m.layout = v; continue
      case 138: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.symlink = v; continue
      case 146: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.xattrs === w.NONE) m.xattrs = [v]; else m.xattrs.push(v); continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.xattrVersion = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.files = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.subdirs = v; continue
      case 178: e = w.readEnd(b, p, to); v = readRStat(b, w.readTo, e); p = e; m.rstat = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxBytes = v; continue
      case 192: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxFiles = v; continue
      case 202: e = w.readEnd(b, p, to); v = readMdsSnapContext(b, w.readTo, e); p = e; m.snapContext = v; continue
      case 208: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.rdev = v; continue
      case 218: e = w.readEnd(b, p, to); v = readCapGrant(b, w.readTo, e); p = e; m.cap = v; continue
      case 224: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaIno = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CapGrant {
  constructor(m) {
    this.capId = 0
    this.caps = 0
    this.wanted = 0
    this.seq = 0
    this.migrateSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCapGrant, m) }
  static decode(b) { return w.decode(readCapGrant, b) }
}
function writeCapGrant(m, b, p) {
  let v
  v = m.capId
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.caps
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.wanted
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.migrateSeq
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  return p
}
function readCapGrant(b, p, to) {
  const m = new CapGrant()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.capId = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.caps = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wanted = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.seq = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.migrateSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class DentryStat {
  constructor(m) {
    this.name = ''
    this.inode = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeDentryStat, m) }
  static decode(b) { return w.decode(readDentryStat, b) }
}
function writeDentryStat(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.inode
  if (v != null) { b[p++] = 18; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readDentryStat(b, p, to) {
  const m = new DentryStat()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.inode = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientSession {
  constructor(m) {
    this.op = 0
    this.seq = 0
    this.clientId = 0
    this.radosAddr = ''
    this.metadata = w.NO_ENTRIES
    this.maxCaps = 0
    this.error = ''
    this.timeoutMs = 0
    this.autocloseMs = 0
    this.fs = ''
    this.osdEpoch = 0
    this.waitsFor = ''
    this.ino = 0
    this.process = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientSession, m) }
  static decode(b) { return w.decode(readClientSession, b) }
}
function writeClientSession(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.clientId
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.radosAddr
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.metadata
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 42; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.maxCaps
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.error
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.timeoutMs
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.autocloseMs
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  v = m.fs
  if (v != null && v !== '') { b[p++] = 82; p = w.writeText(b, p, v) }
  v = m.osdEpoch
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.waitsFor
  if (v != null && v !== '') { b[p++] = 98; p = w.writeText(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.process
  if (v != null && v !== '') { b[p++] = 114; p = w.writeText(b, p, v) }
  return p
}
function readClientSession(b, p, to) {
  const m = new ClientSession()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.clientId = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.radosAddr = v; continue
      case 42: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.metadata === w.NO_ENTRIES) m.metadata = {}
      if (k !== '__proto__') m.metadata[k] = v
      continue }
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxCaps = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.error = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.timeoutMs = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.autocloseMs = v; continue
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fs = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.osdEpoch = v; continue
      case 98: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.waitsFor = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 114: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.process = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientReconnect {
  constructor(m) {
    this.caps = w.NONE
    this.locks = w.NONE
    this.radosAddr = ''
    this.last = false
    this.clientId = 0
    this.unsafe = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientReconnect, m) }
  static decode(b) { return w.decode(readClientReconnect, b) }
}
function writeClientReconnect(m, b, p) {
  let v, s
  { const list = m.caps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeReconnectCap(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.locks; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeFileLock(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.radosAddr
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.last
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.clientId
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.unsafe; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writeClientRequest(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readClientReconnect(b, p, to) {
  const m = new ClientReconnect()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readReconnectCap(b, w.readTo, e); p = e; w.countItem(); if (m.caps === w.NONE) m.caps = [v]; else m.caps.push(v); continue
      case 18: e = w.readEnd(b, p, to); v = readFileLock(b, w.readTo, e); p = e; w.countItem(); if (m.locks === w.NONE) m.locks = [v]; else m.locks.push(v); continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.radosAddr = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.last = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.clientId = v; continue
      case 50: e = w.readEnd(b, p, to); v = readClientRequest(b, w.readTo, e); p = e; w.countItem(); if (m.unsafe === w.NONE) m.unsafe = [v]; else m.unsafe.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ReconnectCap {
  constructor(m) {
    this.ino = 0
    this.capId = 0
    this.wanted = 0
    this.issued = 0
    this.size = 0
    this.mtime = null
    this.atime = null
    this.path = ''
    this.pathBase = 0
    this.dirty = 0
    this.opens = 0
    this.truncateSeq = 0
    this.timeWarpSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeReconnectCap, m) }
  static decode(b) { return w.decode(readReconnectCap, b) }
}
function writeReconnectCap(m, b, p) {
  let v, s
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.capId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.wanted
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.issued
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.mtime
  if (v != null) { b[p++] = 50; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.atime
  if (v != null) { b[p++] = 58; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.path
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.pathBase
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.dirty
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.opens
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.truncateSeq
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  v = m.timeWarpSeq
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  return p
}
function readReconnectCap(b, p, to) {
  const m = new ReconnectCap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.capId = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wanted = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.issued = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 50: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.mtime = v; continue
      case 58: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.atime = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.path = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pathBase = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dirty = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.opens = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.truncateSeq = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.timeWarpSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientRequest {
  constructor(m) {
    this.tid = 0
    this.oldestTid = 0
    this.op = 0
    this.retry = 0
    this.replayed = false
    this.ino = 0
    this.path = ''
    this.snapid = 0
    this.ino2 = 0
    this.path2 = ''
    this.uid = 0
    this.gid = 0
    this.gids = w.NONE
    this.stamp = null
    this.mode = 0
    this.flags = 0
    this.wanted = 0
    this.mask = 0
    this.size = 0
    this.mtime = null
    this.atime = null
    this.setUid = 0
    this.setGid = 0
    this.name = ''
    this.value = w.NO_BYTES
    this.layout = null
    this.after = ''
    this.max = 0
    this.frag = 0
    this.fragOffset = 0
    this.lock = null
    this.releases = w.NONE
    this.noFollow = false
    this.sync = false
    this.event = 0
    this.made = 0
    this.vouch = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientRequest, m) }
  static decode(b) { return w.decode(readClientRequest, b) }
}
function writeClientRequest(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.oldestTid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.op
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.retry
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.replayed
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.path
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.ino2
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.path2
  if (v != null && v !== '') { b[p++] = 82; p = w.writeText(b, p, v) }
  v = m.uid
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU32(b, p, v) }
  { const list = m.gids; if (list != null && list.length > 0) { b[p++] = 106; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.stamp
  if (v != null) { b[p++] = 114; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.mode
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU32(b, p, v) }
  v = m.flags
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.wanted
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.mask
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.mtime
  if (v != null) { b[p++] = 162; b[p++] = 1; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.atime
  if (v != null) { b[p++] = 170; b[p++] = 1; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.setUid
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.setGid
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 194; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 202; b[p++] = 1; p = w.writeBytes(b, p, v) }
  v = m.layout
  if (v != null) { b[p++] = 210; b[p++] = 1; s = p++; p = writeFileLayout(v, b, p); p = w.writeLength(b, s, p) }
  v = m.after
  if (v != null && v !== '') { b[p++] = 218; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 224; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.frag
  if (v != null && v !== 0) { b[p++] = 232; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.fragOffset
  if (v != null && v !== 0) { b[p++] = 240; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.lock
  if (v != null) { b[p++] = 250; b[p++] = 1; s = p++; p = writeFileLock(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.releases; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 130; b[p++] = 2; s = p++; p = writeCapRelease(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.noFollow
  if (v != null && v !== false) { b[p++] = 136; b[p++] = 2; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.sync
  if (v != null && v !== false) { b[p++] = 144; b[p++] = 2; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.event
  if (v != null && v !== 0) { b[p++] = 152; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.made
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 2; p = w.writeU64(b, p, v) }
  v = m.vouch
  if (v != null && v !== false) { b[p++] = 168; b[p++] = 2; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readClientRequest(b, p, to) {
  const m = new ClientRequest()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.oldestTid = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.retry = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.replayed = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.path = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino2 = v; continue
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.path2 = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.uid = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.gid = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.gids === w.NONE) m.gids = [v]; else m.gids.push(v); continue
      case 106: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.gids === w.NONE) m.gids = [v]; else m.gids.push(v) } w.checkEnd(p, end); continue }
      case 114: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.stamp = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mode = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.flags = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wanted = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mask = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 162: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.mtime = v; continue
      case 170: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.atime = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.setUid = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.setGid = v; continue
      case 194: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 202: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 210: e = w.readEnd(b, p, to); v = readFileLayout(b, w.readTo, e); p = e; m.layout = v; continue
      case 218: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.after = v; continue
      case 224: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
      case 232: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.frag = v; continue
      case 240: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.fragOffset = v; continue
      case 250: e = w.readEnd(b, p, to); v = readFileLock(b, w.readTo, e); p = e; m.lock = v; continue
      case 258: e = w.readEnd(b, p, to); v = readCapRelease(b, w.readTo, e); p = e; w.countItem(); if (m.releases === w.NONE) m.releases = [v]; else m.releases.push(v); continue
      case 264: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.noFollow = v; continue
      case 272: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.sync = v; continue
      case 280: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.event = v; continue
      case 288: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.made = v; continue
      case 296: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.vouch = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CapRelease {
  constructor(m) {
    this.ino = 0
    this.capId = 0
    this.caps = 0
    this.wanted = 0
    this.seq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCapRelease, m) }
  static decode(b) { return w.decode(readCapRelease, b) }
}
function writeCapRelease(m, b, p) {
  let v
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.capId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.caps
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.wanted
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  return p
}
function readCapRelease(b, p, to) {
  const m = new CapRelease()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.capId = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.caps = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wanted = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.seq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientReply {
  constructor(m) {
    this.tid = 0
    this.result = 0
    this.trace = w.NONE
    this.base = null
    this.target = null
    this.entries = w.NONE
    this.dirEnd = false
    this.dirComplete = false
    this.nextAfter = ''
    this.nextFrag = 0
    this.value = w.NO_BYTES
    this.pairs = w.NONE
    this.created = false
    this.lock = null
    this.snaps = w.NONE
    this.snapTraceLen = 0
    this.statfs = null
    this.dir = null
    this.dir2 = null
    this.stoppedAt = ''
    this.event = 0
    this.safe = 0
    this.voucher = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientReply, m) }
  static decode(b) { return w.decode(readClientReply, b) }
}
function writeClientReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  { const list = m.trace; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeDentryStat(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.base
  if (v != null) { b[p++] = 34; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.target
  if (v != null) { b[p++] = 42; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writeDentryStat(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.dirEnd
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.dirComplete
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.nextAfter
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.nextFrag
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU32(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 90; p = w.writeBytes(b, p, v) }
  { const list = m.pairs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.created
  if (v != null && v !== false) { b[p++] = 104; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.lock
  if (v != null) { b[p++] = 114; s = p++; p = writeFileLock(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.snaps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 122; s = p++; p = writeSnapInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.snapTraceLen
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.statfs
  if (v != null) { b[p++] = 138; b[p++] = 1; s = p++; p = writeFsStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.dir
  if (v != null) { b[p++] = 146; b[p++] = 1; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.dir2
  if (v != null) { b[p++] = 154; b[p++] = 1; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.stoppedAt
  if (v != null && v !== '') { b[p++] = 162; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.event
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.safe
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.voucher
  if (v != null && v.length > 0) { b[p++] = 186; b[p++] = 1; p = w.writeBytes(b, p, v) }
  return p
}
function readClientReply(b, p, to) {
  const m = new ClientReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 26: e = w.readEnd(b, p, to); v = readDentryStat(b, w.readTo, e); p = e; w.countItem(); if (m.trace === w.NONE) m.trace = [v]; else m.trace.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.base = v; continue
      case 42: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.target = v; continue
      case 50: e = w.readEnd(b, p, to); v = readDentryStat(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.dirEnd = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.dirComplete = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.nextAfter = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nextFrag = v; continue
      case 90: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 98: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.pairs === w.NONE) m.pairs = [v]; else m.pairs.push(v); continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.created = v; continue
      case 114: e = w.readEnd(b, p, to); v = readFileLock(b, w.readTo, e); p = e; m.lock = v; continue
      case 122: e = w.readEnd(b, p, to); v = readSnapInfo(b, w.readTo, e); p = e; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.snapTraceLen = v; continue
      case 138: e = w.readEnd(b, p, to); v = readFsStat(b, w.readTo, e); p = e; m.statfs = v; continue
      case 146: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.dir = v; continue
      case 154: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.dir2 = v; continue
      case 162: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.stoppedAt = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.event = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.safe = v; continue
      case 186: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.voucher = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class SnapInfo {
  constructor(m) {
    this.snapid = 0
    this.name = ''
    this.ino = 0
    this.stamp = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSnapInfo, m) }
  static decode(b) { return w.decode(readSnapInfo, b) }
}
function writeSnapInfo(m, b, p) {
  let v, s
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.stamp
  if (v != null) { b[p++] = 34; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readSnapInfo(b, p, to) {
  const m = new SnapInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 34: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.stamp = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class FsStat {
  constructor(m) {
    this.totalBytes = 0
    this.usedBytes = 0
    this.availBytes = 0
    this.files = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeFsStat, m) }
  static decode(b) { return w.decode(readFsStat, b) }
}
function writeFsStat(m, b, p) {
  let v
  v = m.totalBytes
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.usedBytes
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.availBytes
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.files
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readFsStat(b, p, to) {
  const m = new FsStat()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.totalBytes = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.usedBytes = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.availBytes = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.files = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class FileLock {
  constructor(m) {
    this.ino = 0
    this.rule = 0
    this.type = 0
    this.start = 0
    this.length = 0
    this.owner = 0
    this.pid = 0
    this.wait = false
    this.clientId = 0
    this.waitId = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeFileLock, m) }
  static decode(b) { return w.decode(readFileLock, b) }
}
function writeFileLock(m, b, p) {
  let v
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.rule
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.start
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.length
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.owner
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.pid
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.wait
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.clientId
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.waitId
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  return p
}
function readFileLock(b, p, to) {
  const m = new FileLock()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.rule = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.start = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.length = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.owner = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pid = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.wait = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.clientId = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.waitId = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientCaps {
  constructor(m) {
    this.op = 0
    this.ino = 0
    this.capId = 0
    this.seq = 0
    this.issueSeq = 0
    this.caps = 0
    this.wanted = 0
    this.dirty = 0
    this.flushTid = 0
    this.size = 0
    this.maxSize = 0
    this.mtime = null
    this.atime = null
    this.ctime = null
    this.truncateSeq = 0
    this.timeWarpSeq = 0
    this.inode = null
    this.snapContext = null
    this.sync = false
    this.migrateSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientCaps, m) }
  static decode(b) { return w.decode(readClientCaps, b) }
}
function writeClientCaps(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.capId
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.issueSeq
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.caps
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.wanted
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.dirty
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.flushTid
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.maxSize
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.mtime
  if (v != null) { b[p++] = 98; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.atime
  if (v != null) { b[p++] = 106; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.ctime
  if (v != null) { b[p++] = 114; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.truncateSeq
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU64(b, p, v) }
  v = m.timeWarpSeq
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.inode
  if (v != null) { b[p++] = 138; b[p++] = 1; s = p++; p = writeInodeStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.snapContext
  if (v != null) { b[p++] = 146; b[p++] = 1; s = p++; p = writeMdsSnapContext(v, b, p); p = w.writeLength(b, s, p) }
  v = m.sync
  if (v != null && v !== false) { b[p++] = 152; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.migrateSeq
  if (v != null && v !== 0) { b[p++] = 160; b[p++] = 1; p = w.writeU32(b, p, v) }
  return p
}
function readClientCaps(b, p, to) {
  const m = new ClientCaps()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.capId = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.seq = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.issueSeq = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.caps = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.wanted = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dirty = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.flushTid = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxSize = v; continue
      case 98: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.mtime = v; continue
      case 106: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.atime = v; continue
      case 114: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.ctime = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.truncateSeq = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.timeWarpSeq = v; continue
      case 138: e = w.readEnd(b, p, to); v = readInodeStat(b, w.readTo, e); p = e; m.inode = v; continue
      case 146: e = w.readEnd(b, p, to); v = readMdsSnapContext(b, w.readTo, e); p = e; m.snapContext = v; continue
      case 152: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.sync = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.migrateSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientCapRelease {
  constructor(m) {
    this.caps = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientCapRelease, m) }
  static decode(b) { return w.decode(readClientCapRelease, b) }
}
function writeClientCapRelease(m, b, p) {
  let v, s
  { const list = m.caps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeCapRelease(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readClientCapRelease(b, p, to) {
  const m = new ClientCapRelease()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readCapRelease(b, w.readTo, e); p = e; w.countItem(); if (m.caps === w.NONE) m.caps = [v]; else m.caps.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientSnap {
  constructor(m) {
    this.tid = 0
    this.inos = w.NONE
    this.snapContext = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientSnap, m) }
  static decode(b) { return w.decode(readClientSnap, b) }
}
function writeClientSnap(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.inos; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.snapContext
  if (v != null) { b[p++] = 26; s = p++; p = writeMdsSnapContext(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readClientSnap(b, p, to) {
  const m = new ClientSnap()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.inos === w.NONE) m.inos = [v]; else m.inos.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.inos === w.NONE) m.inos = [v]; else m.inos.push(v) } w.checkEnd(p, end); continue }
      case 26: e = w.readEnd(b, p, to); v = readMdsSnapContext(b, w.readTo, e); p = e; m.snapContext = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientSnapAck {
  constructor(m) {
    this.tid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientSnapAck, m) }
  static decode(b) { return w.decode(readClientSnapAck, b) }
}
function writeClientSnapAck(m, b, p) {
  let v
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  return p
}
function readClientSnapAck(b, p, to) {
  const m = new ClientSnapAck()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ClientQuota {
  constructor(m) {
    this.ino = 0
    this.maxBytes = 0
    this.maxFiles = 0
    this.rstat = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeClientQuota, m) }
  static decode(b) { return w.decode(readClientQuota, b) }
}
function writeClientQuota(m, b, p) {
  let v, s
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.maxBytes
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.maxFiles
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.rstat
  if (v != null) { b[p++] = 34; s = p++; p = writeRStat(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readClientQuota(b, p, to) {
  const m = new ClientQuota()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxBytes = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxFiles = v; continue
      case 34: e = w.readEnd(b, p, to); v = readRStat(b, w.readTo, e); p = e; m.rstat = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsCommand {
  constructor(m) {
    this.tid = 0
    this.cmd = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsCommand, m) }
  static decode(b) { return w.decode(readMdsCommand, b) }
}
function writeMdsCommand(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.cmd
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMdsCommand(b, p, to) {
  const m = new MdsCommand()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cmd = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsCommandReply {
  constructor(m) {
    this.tid = 0
    this.rc = 0
    this.outs = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsCommandReply, m) }
  static decode(b) { return w.decode(readMdsCommandReply, b) }
}
function writeMdsCommandReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeS32(b, p, v) }
  v = m.outs
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readMdsCommandReply(b, p, to) {
  const m = new MdsCommandReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.outs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsLink {
  constructor(m) {
    this.dir = 0
    this.name = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsLink, m) }
  static decode(b) { return w.decode(readMdsLink, b) }
}
function writeMdsLink(m, b, p) {
  let v, s
  v = m.dir
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMdsLink(b, p, to) {
  const m = new MdsLink()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.dir = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsLinks {
  constructor(m) {
    this.links = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsLinks, m) }
  static decode(b) { return w.decode(readMdsLinks, b) }
}
function writeMdsLinks(m, b, p) {
  let v, s
  { const list = m.links; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeMdsLink(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readMdsLinks(b, p, to) {
  const m = new MdsLinks()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readMdsLink(b, w.readTo, e); p = e; w.countItem(); if (m.links === w.NONE) m.links = [v]; else m.links.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsInode {
  constructor(m) {
    this.ino = 0
    this.mode = 0
    this.uid = 0
    this.gid = 0
    this.nlink = 0
    this.rdev = 0
    this.size = 0
    this.maxSize = 0
    this.mtime = null
    this.ctime = null
    this.atime = null
    this.btime = null
    this.version = 0
    this.xattrVersion = 0
    this.timeWarpSeq = 0
    this.truncateSeq = 0
    this.truncateFrom = 0
    this.layout = null
    this.symlink = ''
    this.xattrs = w.NONE
    this.files = 0
    this.subdirs = 0
    this.rstat = null
    this.accounted = null
    this.frags = w.NONE
    this.quotaMaxBytes = 0
    this.quotaMaxFiles = 0
    this.layoutSet = false
    this.first = 0
    this.snaps = w.NONE
    this.pastSnaps = w.NONE
    this.born = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsInode, m) }
  static decode(b) { return w.decode(readMdsInode, b) }
}
function writeMdsInode(m, b, p) {
  let v, s
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.mode
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.uid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.gid
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.nlink
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.rdev
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.maxSize
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.mtime
  if (v != null) { b[p++] = 74; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.ctime
  if (v != null) { b[p++] = 82; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.atime
  if (v != null) { b[p++] = 90; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.btime
  if (v != null) { b[p++] = 98; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.xattrVersion
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  v = m.timeWarpSeq
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU64(b, p, v) }
  v = m.truncateSeq
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.truncateFrom
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.layout
  if (v != null) { b[p++] = 146; b[p++] = 1; s = p++; p = writeFileLayout(v, b, p); p = w.writeLength(b, s, p) }
  v = m.symlink
  if (v != null && v !== '') { b[p++] = 154; b[p++] = 1; p = w.writeText(b, p, v) }
  { const list = m.xattrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 162; b[p++] = 1; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.files
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.subdirs
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.rstat
  if (v != null) { b[p++] = 186; b[p++] = 1; s = p++; p = writeRStat(v, b, p); p = w.writeLength(b, s, p) }
  v = m.accounted
  if (v != null) { b[p++] = 194; b[p++] = 1; s = p++; p = writeRStat(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.frags; if (list != null && list.length > 0) { b[p++] = 202; b[p++] = 1; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.quotaMaxBytes
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.quotaMaxFiles
  if (v != null && v !== 0) { b[p++] = 216; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.layoutSet
  if (v != null && v !== false) { b[p++] = 224; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.first
  if (v != null && v !== 0) { b[p++] = 232; b[p++] = 1; p = w.writeU64(b, p, v) }
  { const list = m.snaps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 242; b[p++] = 1; s = p++; p = writeSnapInfo(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.pastSnaps; if (list != null && list.length > 0) { b[p++] = 250; b[p++] = 1; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.born
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 2; p = w.writeU64(b, p, v) }
  return p
}
function readMdsInode(b, p, to) {
  const m = new MdsInode()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mode = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.uid = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.gid = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nlink = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.rdev = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.maxSize = v; continue
      case 74: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.mtime = v; continue
      case 82: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.ctime = v; continue
      case 90: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.atime = v; continue
      case 98: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.btime = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.xattrVersion = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.timeWarpSeq = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.truncateSeq = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.truncateFrom = v; continue
      case 146: e = w.readEnd(b, p, to); v = readFileLayout(b, w.readTo, e); p = e; m.layout = v; continue
      case 154: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.symlink = v; continue
      case 162: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.xattrs === w.NONE) m.xattrs = [v]; else m.xattrs.push(v); continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.files = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.subdirs = v; continue
      case 186: e = w.readEnd(b, p, to); v = readRStat(b, w.readTo, e); p = e; m.rstat = v; continue
      case 194: e = w.readEnd(b, p, to); v = readRStat(b, w.readTo, e); p = e; m.accounted = v; continue
      case 200: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.frags === w.NONE) m.frags = [v]; else m.frags.push(v); continue
      case 202: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.frags === w.NONE) m.frags = [v]; else m.frags.push(v) } w.checkEnd(p, end); continue }
      case 208: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxBytes = v; continue
      case 216: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.quotaMaxFiles = v; continue
      case 224: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.layoutSet = v; continue
      case 232: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.first = v; continue
      case 242: e = w.readEnd(b, p, to); v = readSnapInfo(b, w.readTo, e); p = e; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 248: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.pastSnaps === w.NONE) m.pastSnaps = [v]; else m.pastSnaps.push(v); continue
      case 250: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.pastSnaps === w.NONE) m.pastSnaps = [v]; else m.pastSnaps.push(v) } w.checkEnd(p, end); continue }
      case 256: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.born = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsDentry {
  constructor(m) {
    this.first = 0
    this.inode = null
    this.remoteIno = 0
    this.remoteType = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsDentry, m) }
  static decode(b) { return w.decode(readMdsDentry, b) }
}
function writeMdsDentry(m, b, p) {
  let v, s
  v = m.first
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.inode
  if (v != null) { b[p++] = 18; s = p++; p = writeMdsInode(v, b, p); p = w.writeLength(b, s, p) }
  v = m.remoteIno
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.remoteType
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  return p
}
function readMdsDentry(b, p, to) {
  const m = new MdsDentry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.first = v; continue
      case 18: e = w.readEnd(b, p, to); v = readMdsInode(b, w.readTo, e); p = e; m.inode = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.remoteIno = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.remoteType = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsFnode {
  constructor(m) {
    this.entries = 0
    this.parent = 0
    this.name = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsFnode, m) }
  static decode(b) { return w.decode(readMdsFnode, b) }
}
function writeMdsFnode(m, b, p) {
  let v, s
  v = m.entries
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.parent
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readMdsFnode(b, p, to) {
  const m = new MdsFnode()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.entries = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.parent = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsUpdate {
  constructor(m) {
    this.oid = ''
    this.set = w.NONE
    this.remove = w.NONE
    this.header = w.NO_BYTES
    this.hasHeader = false
    this.drop = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsUpdate, m) }
  static decode(b) { return w.decode(readMdsUpdate, b) }
}
function writeMdsUpdate(m, b, p) {
  let v, s
  v = m.oid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  { const list = m.set; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.remove; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; p = w.writeText(b, p, v) } }
  v = m.header
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.hasHeader
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.drop
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readMdsUpdate(b, p, to) {
  const m = new MdsUpdate()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.oid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.set === w.NONE) m.set = [v]; else m.set.push(v); continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.remove === w.NONE) m.remove = [v]; else m.remove.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.header = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.hasHeader = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.drop = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsEvent {
  constructor(m) {
    this.seq = 0
    this.op = ''
    this.updates = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsEvent, m) }
  static decode(b) { return w.decode(readMdsEvent, b) }
}
function writeMdsEvent(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.op
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  { const list = m.updates; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeMdsUpdate(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readMdsEvent(b, p, to) {
  const m = new MdsEvent()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.op = v; continue
      case 26: e = w.readEnd(b, p, to); v = readMdsUpdate(b, w.readTo, e); p = e; w.countItem(); if (m.updates === w.NONE) m.updates = [v]; else m.updates.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsJournalHeader {
  constructor(m) {
    this.magic = ''
    this.writePos = 0
    this.expirePos = 0
    this.trimmedPos = 0
    this.objectSize = 0
    this.incarnation = 0
    this.seq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsJournalHeader, m) }
  static decode(b) { return w.decode(readMdsJournalHeader, b) }
}
function writeMdsJournalHeader(m, b, p) {
  let v, s
  v = m.magic
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.writePos
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.expirePos
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.trimmedPos
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.objectSize
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.incarnation
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  return p
}
function readMdsJournalHeader(b, p, to) {
  const m = new MdsJournalHeader()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.magic = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.writePos = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expirePos = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.trimmedPos = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.objectSize = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.incarnation = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsSessionRecord {
  constructor(m) {
    this.clientId = 0
    this.peer = ''
    this.nonce = 0
    this.radosAddr = ''
    this.metadata = w.NO_ENTRIES
    this.process = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsSessionRecord, m) }
  static decode(b) { return w.decode(readMdsSessionRecord, b) }
}
function writeMdsSessionRecord(m, b, p) {
  let v, s
  v = m.clientId
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.peer
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.radosAddr
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.metadata
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 42; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.process
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  return p
}
function readMdsSessionRecord(b, p, to) {
  const m = new MdsSessionRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.clientId = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.peer = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.radosAddr = v; continue
      case 42: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.metadata === w.NO_ENTRIES) m.metadata = {}
      if (k !== '__proto__') m.metadata[k] = v
      continue }
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.process = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsCompleted {
  constructor(m) {
    this.result = 0
    this.ino = 0
    this.created = false
    this.snapid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsCompleted, m) }
  static decode(b) { return w.decode(readMdsCompleted, b) }
}
function writeMdsCompleted(m, b, p) {
  let v
  v = m.result
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeS32(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.created
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readMdsCompleted(b, p, to) {
  const m = new MdsCompleted()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.created = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsCounter {
  constructor(m) {
    this.value = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsCounter, m) }
  static decode(b) { return w.decode(readMdsCounter, b) }
}
function writeMdsCounter(m, b, p) {
  let v
  v = m.value
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  return p
}
function readMdsCounter(b, p, to) {
  const m = new MdsCounter()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsVoucher {
  constructor(m) {
    this.request = w.NO_BYTES
    this.signature = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsVoucher, m) }
  static decode(b) { return w.decode(readMdsVoucher, b) }
}
function writeMdsVoucher(m, b, p) {
  let v, s
  v = m.request
  if (v != null && v.length > 0) { b[p++] = 10; p = w.writeBytes(b, p, v) }
  v = m.signature
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readMdsVoucher(b, p, to) {
  const m = new MdsVoucher()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.request = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.signature = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsVoucherKey {
  constructor(m) {
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsVoucherKey, m) }
  static decode(b) { return w.decode(readMdsVoucherKey, b) }
}
function writeMdsVoucherKey(m, b, p) {
  let v, s
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 10; p = w.writeBytes(b, p, v) }
  return p
}
function readMdsVoucherKey(b, p, to) {
  const m = new MdsVoucherKey()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsPurgeItem {
  constructor(m) {
    this.kind = 0
    this.ino = 0
    this.layout = null
    this.bytes = 0
    this.snapContext = null
    this.oids = w.NONE
    this.snapid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsPurgeItem, m) }
  static decode(b) { return w.decode(readMdsPurgeItem, b) }
}
function writeMdsPurgeItem(m, b, p) {
  let v, s
  v = m.kind
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.layout
  if (v != null) { b[p++] = 26; s = p++; p = writeFileLayout(v, b, p); p = w.writeLength(b, s, p) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.snapContext
  if (v != null) { b[p++] = 42; s = p++; p = writeMdsSnapContext(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.oids; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; p = w.writeText(b, p, v) } }
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  return p
}
function readMdsPurgeItem(b, p, to) {
  const m = new MdsPurgeItem()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.kind = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 26: e = w.readEnd(b, p, to); v = readFileLayout(b, w.readTo, e); p = e; m.layout = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 42: e = w.readEnd(b, p, to); v = readMdsSnapContext(b, w.readTo, e); p = e; m.snapContext = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.oids === w.NONE) m.oids = [v]; else m.oids.push(v); continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsOpenFile {
  constructor(m) {
    this.dir = 0
    this.name = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsOpenFile, m) }
  static decode(b) { return w.decode(readMdsOpenFile, b) }
}
function writeMdsOpenFile(m, b, p) {
  let v, s
  v = m.dir
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMdsOpenFile(b, p, to) {
  const m = new MdsOpenFile()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.dir = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MdsSnapRecord {
  constructor(m) {
    this.snapid = 0
    this.name = ''
    this.ino = 0
    this.stamp = null
    this.inode = null
    this.removing = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMdsSnapRecord, m) }
  static decode(b) { return w.decode(readMdsSnapRecord, b) }
}
function writeMdsSnapRecord(m, b, p) {
  let v, s
  v = m.snapid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.ino
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.stamp
  if (v != null) { b[p++] = 34; s = p++; p = writeTimeSpec(v, b, p); p = w.writeLength(b, s, p) }
  v = m.inode
  if (v != null) { b[p++] = 42; s = p++; p = writeMdsInode(v, b, p); p = w.writeLength(b, s, p) }
  v = m.removing
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readMdsSnapRecord(b, p, to) {
  const m = new MdsSnapRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.snapid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.ino = v; continue
      case 34: e = w.readEnd(b, p, to); v = readTimeSpec(b, w.readTo, e); p = e; m.stamp = v; continue
      case 42: e = w.readEnd(b, p, to); v = readMdsInode(b, w.readTo, e); p = e; m.inode = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.removing = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreEntry {
  constructor(m) {
    this.prefix = ''
    this.key = ''
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreEntry, m) }
  static decode(b) { return w.decode(readStoreEntry, b) }
}
function writeStoreEntry(m, b, p) {
  let v, s
  v = m.prefix
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.key
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readStoreEntry(b, p, to) {
  const m = new StoreEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.prefix = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonPaxos {
  constructor(m) {
    this.op = 0
    this.epoch = 0
    this.quorum = w.NONE
    this.first = 0
    this.last = 0
    this.pn = 0
    this.version = 0
    this.value = w.NO_BYTES
    this.pendingPn = 0
    this.pendingVersion = 0
    this.pendingValue = w.NO_BYTES
    this.valuesFrom = 0
    this.values = w.NONE
    this.round = 0
    this.echo = 0
    this.confirmed = 0
    this.stamp = 0
    this.guardReign = 0
    this.guardRemainingMs = 0
    this.guardExact = false
    this.cookie = 0
    this.chunk = 0
    this.end = false
    this.entries = w.NONE
    this.active = false
    this.membersEpoch = 0
    this.seat = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonPaxos, m) }
  static decode(b) { return w.decode(readMonPaxos, b) }
}
function writeMonPaxos(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.quorum; if (list != null && list.length > 0) { b[p++] = 26; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.first
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.last
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.pn
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 66; p = w.writeBytes(b, p, v) }
  v = m.pendingPn
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU64(b, p, v) }
  v = m.pendingVersion
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.pendingValue
  if (v != null && v.length > 0) { b[p++] = 90; p = w.writeBytes(b, p, v) }
  v = m.valuesFrom
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  { const list = m.values; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 106; p = w.writeBytes(b, p, v) } }
  v = m.round
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU32(b, p, v) }
  v = m.echo
  if (v != null && v !== 0) { b[p++] = 121; p = w.writeDouble(b, p, v) }
  v = m.confirmed
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.stamp
  if (v != null && v !== 0) { b[p++] = 137; b[p++] = 1; p = w.writeDouble(b, p, v) }
  v = m.guardReign
  if (v != null && v !== 0) { b[p++] = 144; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.guardRemainingMs
  if (v != null && v !== 0) { b[p++] = 153; b[p++] = 1; p = w.writeDouble(b, p, v) }
  v = m.guardExact
  if (v != null && v !== false) { b[p++] = 160; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.cookie
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.chunk
  if (v != null && v !== 0) { b[p++] = 176; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.end
  if (v != null && v !== false) { b[p++] = 184; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 194; b[p++] = 1; s = p++; p = writeStoreEntry(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.active
  if (v != null && v !== false) { b[p++] = 200; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.membersEpoch
  if (v != null && v !== 0) { b[p++] = 208; b[p++] = 1; p = w.writeU32(b, p, v) }
  v = m.seat
  if (v != null && v !== '') { b[p++] = 218; b[p++] = 1; p = w.writeText(b, p, v) }
  return p
}
function readMonPaxos(b, p, to) {
  const m = new MonPaxos()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.quorum === w.NONE) m.quorum = [v]; else m.quorum.push(v); continue
      case 26: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.quorum === w.NONE) m.quorum = [v]; else m.quorum.push(v) } w.checkEnd(p, end); continue }
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.first = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.last = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pn = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 66: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pendingPn = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pendingVersion = v; continue
      case 90: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.pendingValue = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.valuesFrom = v; continue
      case 106: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; w.countItem(); if (m.values === w.NONE) m.values = [v]; else m.values.push(v); continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.round = v; continue
      case 121: v = w.readDouble(b, p); p += 8; m.echo = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.confirmed = v; continue
      case 137: v = w.readDouble(b, p); p += 8; m.stamp = v; continue
      case 144: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.guardReign = v; continue
      case 153: v = w.readDouble(b, p); p += 8; m.guardRemainingMs = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.guardExact = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.cookie = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.chunk = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
      case 194: e = w.readEnd(b, p, to); v = readStoreEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 200: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.active = v; continue
      case 208: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.membersEpoch = v; continue
      case 218: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.seat = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonJoin {
  constructor(m) {
    this.seat = ''
    this.addr = null
    this.grpcAddr = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonJoin, m) }
  static decode(b) { return w.decode(readMonJoin, b) }
}
function writeMonJoin(m, b, p) {
  let v, s
  v = m.seat
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.addr
  if (v != null) { b[p++] = 18; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  v = m.grpcAddr
  if (v != null) { b[p++] = 26; s = p++; p = writeAddr(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readMonJoin(b, p, to) {
  const m = new MonJoin()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.seat = v; continue
      case 18: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.addr = v; continue
      case 26: e = w.readEnd(b, p, to); v = readAddr(b, w.readTo, e); p = e; m.grpcAddr = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonRefusal {
  constructor(m) {
    this.why = ''
    this.isRemoved = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonRefusal, m) }
  static decode(b) { return w.decode(readMonRefusal, b) }
}
function writeMonRefusal(m, b, p) {
  let v, s
  v = m.why
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.isRemoved
  if (v != null && v !== false) { b[p++] = 16; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readMonRefusal(b, p, to) {
  const m = new MonRefusal()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.why = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.isRemoved = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonForward {
  constructor(m) {
    this.tid = 0
    this.from = ''
    this.caps = w.NO_ENTRIES
    this.type = 0
    this.body = w.NO_BYTES
    this.everywhere = false
    this.host = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonForward, m) }
  static decode(b) { return w.decode(readMonForward, b) }
}
function writeMonForward(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.from
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.caps
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 26; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.body
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  v = m.everywhere
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.host
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readMonForward(b, p, to) {
  const m = new MonForward()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.from = v; continue
      case 26: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.caps === w.NO_ENTRIES) m.caps = {}
      if (k !== '__proto__') m.caps[k] = v
      continue }
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.body = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.everywhere = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.host = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonForwardReply {
  constructor(m) {
    this.tid = 0
    this.type = 0
    this.body = w.NO_BYTES
    this.end = false
    this.retry = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonForwardReply, m) }
  static decode(b) { return w.decode(readMonForwardReply, b) }
}
function writeMonForwardReply(m, b, p) {
  let v, s
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.body
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.end
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.retry
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readMonForwardReply(b, p, to) {
  const m = new MonForwardReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.body = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.retry = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonRoute {
  constructor(m) {
    this.to = ''
    this.type = 0
    this.body = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonRoute, m) }
  static decode(b) { return w.decode(readMonRoute, b) }
}
function writeMonRoute(m, b, p) {
  let v, s
  v = m.to
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.body
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readMonRoute(b, p, to) {
  const m = new MonRoute()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.to = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.body = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonMemory {
  constructor(m) {
    this.service = ''
    this.state = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonMemory, m) }
  static decode(b) { return w.decode(readMonMemory, b) }
}
function writeMonMemory(m, b, p) {
  let v, s
  v = m.service
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.state
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readMonMemory(b, p, to) {
  const m = new MonMemory()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.service = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.state = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreWriteRecord {
  constructor(m) {
    this.prefix = ''
    this.key = ''
    this.value = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreWriteRecord, m) }
  static decode(b) { return w.decode(readStoreWriteRecord, b) }
}
function writeStoreWriteRecord(m, b, p) {
  let v, s
  v = m.prefix
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.key
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readStoreWriteRecord(b, p, to) {
  const m = new StoreWriteRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.prefix = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonTransaction {
  constructor(m) {
    this.writes = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonTransaction, m) }
  static decode(b) { return w.decode(readMonTransaction, b) }
}
function writeMonTransaction(m, b, p) {
  let v, s
  { const list = m.writes; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeStoreWriteRecord(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readMonTransaction(b, p, to) {
  const m = new MonTransaction()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readStoreWriteRecord(b, w.readTo, e); p = e; w.countItem(); if (m.writes === w.NONE) m.writes = [v]; else m.writes.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MonIdentity {
  constructor(m) {
    this.version = 0
    this.fsid = ''
    this.name = ''
    this.createdMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMonIdentity, m) }
  static decode(b) { return w.decode(readMonIdentity, b) }
}
function writeMonIdentity(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.fsid
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readMonIdentity(b, p, to) {
  const m = new MonIdentity()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fsid = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PaxosPending {
  constructor(m) {
    this.pn = 0
    this.version = 0
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePaxosPending, m) }
  static decode(b) { return w.decode(readPaxosPending, b) }
}
function writePaxosPending(m, b, p) {
  let v, s
  v = m.pn
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readPaxosPending(b, p, to) {
  const m = new PaxosPending()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.pn = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AuthEntity {
  constructor(m) {
    this.name = ''
    this.key = w.NO_BYTES
    this.caps = w.NO_ENTRIES
    this.pendingKey = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAuthEntity, m) }
  static decode(b) { return w.decode(readAuthEntity, b) }
}
function writeAuthEntity(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.key
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  v = m.caps
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 26; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.pendingKey
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  return p
}
function readAuthEntity(b, p, to) {
  const m = new AuthEntity()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.key = v; continue
      case 26: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.caps === w.NO_ENTRIES) m.caps = {}
      if (k !== '__proto__') m.caps[k] = v
      continue }
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.pendingKey = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AuthServiceSecrets {
  constructor(m) {
    this.secrets = w.NONE
    this.nextId = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAuthServiceSecrets, m) }
  static decode(b) { return w.decode(readAuthServiceSecrets, b) }
}
function writeAuthServiceSecrets(m, b, p) {
  let v, s
  { const list = m.secrets; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeAuthServiceSecret(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.nextId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readAuthServiceSecrets(b, p, to) {
  const m = new AuthServiceSecrets()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readAuthServiceSecret(b, w.readTo, e); p = e; w.countItem(); if (m.secrets === w.NONE) m.secrets = [v]; else m.secrets.push(v); continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.nextId = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class AuthServiceSecret {
  constructor(m) {
    this.service = ''
    this.secretId = 0
    this.secret = w.NO_BYTES
    this.createdMs = 0
    this.expiresMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeAuthServiceSecret, m) }
  static decode(b) { return w.decode(readAuthServiceSecret, b) }
}
function writeAuthServiceSecret(m, b, p) {
  let v, s
  v = m.service
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.secretId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.secret
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.expiresMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readAuthServiceSecret(b, p, to) {
  const m = new AuthServiceSecret()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.service = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.secretId = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.secret = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expiresMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoredAnswer {
  constructor(m) {
    this.request = ''
    this.outs = ''
    this.out = w.NO_BYTES
    this.rc = 0
    this.client = ''
    this.tid = 0
    this.oldestTid = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoredAnswer, m) }
  static decode(b) { return w.decode(readStoredAnswer, b) }
}
function writeStoredAnswer(m, b, p) {
  let v, s
  v = m.request
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.outs
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.out
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.rc
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  v = m.client
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.oldestTid
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  return p
}
function readStoredAnswer(b, p, to) {
  const m = new StoredAnswer()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.request = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.outs = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.out = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.rc = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.client = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.oldestTid = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoredLogEntries {
  constructor(m) {
    this.entries = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoredLogEntries, m) }
  static decode(b) { return w.decode(readStoredLogEntries, b) }
}
function writeStoredLogEntries(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeStoredLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readStoredLogEntries(b, p, to) {
  const m = new StoredLogEntries()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readStoredLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoredLogEntry {
  constructor(m) {
    this.name = ''
    this.stampMs = 0
    this.seq = 0
    this.level = ''
    this.channel = ''
    this.text = ''
    this.rank = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoredLogEntry, m) }
  static decode(b) { return w.decode(readStoredLogEntry, b) }
}
function writeStoredLogEntry(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.stampMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.level
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.channel
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.text
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.rank
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readStoredLogEntry(b, p, to) {
  const m = new StoredLogEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.stampMs = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.level = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.channel = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.text = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.rank = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgMapMemory {
  constructor(m) {
    this.reports = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgMapMemory, m) }
  static decode(b) { return w.decode(readPgMapMemory, b) }
}
function writePgMapMemory(m, b, p) {
  let v, s
  { const list = m.reports; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; p = w.writeBytes(b, p, v) } }
  return p
}
function readPgMapMemory(b, p, to) {
  const m = new PgMapMemory()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; w.countItem(); if (m.reports === w.NONE) m.reports = [v]; else m.reports.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrHello {
  constructor(m) {
    this.version = 0
    this.entity = ''
    this.nonce = 0
    this.policy = 0
    this.session = w.NO_BYTES
    this.resume = false
    this.attempt = 0
    this.peerType = ''
    this.auth = 0
    this.ticket = w.NO_BYTES
    this.challenge = w.NO_BYTES
    this.inSeq = 0
    this.features = 0
    this.peerNonce = 0
    this.process = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrHello, m) }
  static decode(b) { return w.decode(readMsgrHello, b) }
}
function writeMsgrHello(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.entity
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.policy
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.session
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  v = m.resume
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.attempt
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.peerType
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.auth
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  v = m.ticket
  if (v != null && v.length > 0) { b[p++] = 82; p = w.writeBytes(b, p, v) }
  v = m.challenge
  if (v != null && v.length > 0) { b[p++] = 90; p = w.writeBytes(b, p, v) }
  v = m.inSeq
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  v = m.features
  if (v != null && v !== 0) { b[p++] = 104; p = w.writeU64(b, p, v) }
  v = m.peerNonce
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU32(b, p, v) }
  v = m.process
  if (v != null && v !== '') { b[p++] = 122; p = w.writeText(b, p, v) }
  return p
}
function readMsgrHello(b, p, to) {
  const m = new MsgrHello()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.entity = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.policy = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.session = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.resume = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.attempt = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.peerType = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.auth = v; continue
      case 82: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.ticket = v; continue
      case 90: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.challenge = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.inSeq = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.features = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.peerNonce = v; continue
      case 122: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.process = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrChallenge {
  constructor(m) {
    this.entity = ''
    this.nonce = 0
    this.challenge = w.NO_BYTES
    this.version = 0
    this.features = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrChallenge, m) }
  static decode(b) { return w.decode(readMsgrChallenge, b) }
}
function writeMsgrChallenge(m, b, p) {
  let v, s
  v = m.entity
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.nonce
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.challenge
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.features
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readMsgrChallenge(b, p, to) {
  const m = new MsgrChallenge()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.entity = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.nonce = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.challenge = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.features = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrProof {
  constructor(m) {
    this.proof = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrProof, m) }
  static decode(b) { return w.decode(readMsgrProof, b) }
}
function writeMsgrProof(m, b, p) {
  let v, s
  v = m.proof
  if (v != null && v.length > 0) { b[p++] = 10; p = w.writeBytes(b, p, v) }
  return p
}
function readMsgrProof(b, p, to) {
  const m = new MsgrProof()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.proof = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrReady {
  constructor(m) {
    this.proof = w.NO_BYTES
    this.inSeq = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrReady, m) }
  static decode(b) { return w.decode(readMsgrReady, b) }
}
function writeMsgrReady(m, b, p) {
  let v, s
  v = m.proof
  if (v != null && v.length > 0) { b[p++] = 10; p = w.writeBytes(b, p, v) }
  v = m.inSeq
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readMsgrReady(b, p, to) {
  const m = new MsgrReady()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.proof = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.inSeq = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrRefuse {
  constructor(m) {
    this.errno = 0
    this.reason = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrRefuse, m) }
  static decode(b) { return w.decode(readMsgrRefuse, b) }
}
function writeMsgrRefuse(m, b, p) {
  let v, s
  v = m.errno
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.reason
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readMsgrRefuse(b, p, to) {
  const m = new MsgrRefuse()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.errno = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.reason = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class MsgrBye {
  constructor(m) {
    this.processEnds = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeMsgrBye, m) }
  static decode(b) { return w.decode(readMsgrBye, b) }
}
function writeMsgrBye(m, b, p) {
  let v
  v = m.processEnds
  if (v != null && v !== false) { b[p++] = 8; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readMsgrBye(b, p, to) {
  const m = new MsgrBye()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.processEnds = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class TicketContents {
  constructor(m) {
    this.name = ''
    this.globalId = 0
    this.caps = w.NO_ENTRIES
    this.sessionKey = w.NO_BYTES
    this.expiresMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeTicketContents, m) }
  static decode(b) { return w.decode(readTicketContents, b) }
}
function writeTicketContents(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.globalId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.caps
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 26; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  v = m.sessionKey
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.expiresMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  return p
}
function readTicketContents(b, p, to) {
  const m = new TicketContents()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.globalId = v; continue
      case 26: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.caps === w.NO_ENTRIES) m.caps = {}
      if (k !== '__proto__') m.caps[k] = v
      continue }
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.sessionKey = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.expiresMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class SealedTicket {
  constructor(m) {
    this.version = 0
    this.secretId = 0
    this.sealed = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeSealedTicket, m) }
  static decode(b) { return w.decode(readSealedTicket, b) }
}
function writeSealedTicket(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.secretId
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.sealed
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readSealedTicket(b, p, to) {
  const m = new SealedTicket()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.secretId = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.sealed = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ObjectInfo {
  constructor(m) {
    this.version = null
    this.userVersion = 0
    this.mtimeMs = 0
    this.size = 0
    this.dataDigest = null
    this.lastReqid = null
    this.priorVersion = null
    this.snapshots = null
    this.whiteout = false
    this.snaps = w.NONE
    this.watchers = w.NONE
    this.allocHint = null
    this.locator = ''
    this.mtimeNs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeObjectInfo, m) }
  static decode(b) { return w.decode(readObjectInfo, b) }
}
function writeObjectInfo(m, b, p) {
  let v, s
  v = m.version
  if (v != null) { b[p++] = 10; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.dataDigest
  if (v != null) { b[p++] = 45; p = w.writeFixed32(b, p, v) }
  v = m.lastReqid
  if (v != null) { b[p++] = 50; s = p++; p = writeReqId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.priorVersion
  if (v != null) { b[p++] = 58; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.snapshots
  if (v != null) { b[p++] = 66; s = p++; p = writeObjectSnaps(v, b, p); p = w.writeLength(b, s, p) }
  v = m.whiteout
  if (v != null && v !== false) { b[p++] = 72; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 82; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.watchers; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 162; b[p++] = 1; s = p++; p = writeWatcherInfo(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.allocHint
  if (v != null) { b[p++] = 242; b[p++] = 1; s = p++; p = writeAllocHint(v, b, p); p = w.writeLength(b, s, p) }
  v = m.locator
  if (v != null && v !== '') { b[p++] = 250; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.mtimeNs
  if (v != null && v !== 0) { b[p++] = 128; b[p++] = 2; p = w.writeU32(b, p, v) }
  return p
}
function readObjectInfo(b, p, to) {
  const m = new ObjectInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 45: v = w.readFixed32(b, p); p += 4; m.dataDigest = v; continue
      case 50: e = w.readEnd(b, p, to); v = readReqId(b, w.readTo, e); p = e; m.lastReqid = v; continue
      case 58: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.priorVersion = v; continue
      case 66: e = w.readEnd(b, p, to); v = readObjectSnaps(b, w.readTo, e); p = e; m.snapshots = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.whiteout = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 82: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
      case 162: e = w.readEnd(b, p, to); v = readWatcherInfo(b, w.readTo, e); p = e; w.countItem(); if (m.watchers === w.NONE) m.watchers = [v]; else m.watchers.push(v); continue
      case 242: e = w.readEnd(b, p, to); v = readAllocHint(b, w.readTo, e); p = e; m.allocHint = v; continue
      case 250: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.locator = v; continue
      case 256: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mtimeNs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ObjectSnaps {
  constructor(m) {
    this.seq = 0
    this.clones = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeObjectSnaps, m) }
  static decode(b) { return w.decode(readObjectSnaps, b) }
}
function writeObjectSnaps(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.clones; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeObjectClone(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readObjectSnaps(b, p, to) {
  const m = new ObjectSnaps()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 18: e = w.readEnd(b, p, to); v = readObjectClone(b, w.readTo, e); p = e; w.countItem(); if (m.clones === w.NONE) m.clones = [v]; else m.clones.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ObjectClone {
  constructor(m) {
    this.id = 0
    this.snaps = w.NONE
    this.size = 0
    this.overlap = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeObjectClone, m) }
  static decode(b) { return w.decode(readObjectClone, b) }
}
function writeObjectClone(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.overlap; if (list != null && list.length > 0) { b[p++] = 34; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readObjectClone(b, p, to) {
  const m = new ObjectClone()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.overlap === w.NONE) m.overlap = [v]; else m.overlap.push(v); continue
      case 34: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.overlap === w.NONE) m.overlap = [v]; else m.overlap.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgHistory {
  constructor(m) {
    this.epochCreated = 0
    this.epochPoolCreated = 0
    this.lastEpochStarted = 0
    this.lastIntervalStarted = 0
    this.lastEpochClean = 0
    this.lastIntervalClean = 0
    this.sameUpSince = 0
    this.sameIntervalSince = 0
    this.samePrimarySince = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgHistory, m) }
  static decode(b) { return w.decode(readPgHistory, b) }
}
function writePgHistory(m, b, p) {
  let v
  v = m.epochCreated
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.epochPoolCreated
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.lastEpochStarted
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.lastIntervalStarted
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.lastEpochClean
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.lastIntervalClean
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.sameUpSince
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.sameIntervalSince
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.samePrimarySince
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  return p
}
function readPgHistory(b, p, to) {
  const m = new PgHistory()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epochCreated = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epochPoolCreated = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastEpochStarted = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastIntervalStarted = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastEpochClean = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastIntervalClean = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.sameUpSince = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.sameIntervalSince = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.samePrimarySince = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgInfo {
  constructor(m) {
    this.pg = null
    this.lastUpdate = null
    this.lastComplete = null
    this.logTail = null
    this.lastEpochStarted = 0
    this.lastIntervalStarted = 0
    this.lastUserVersion = 0
    this.backfillMin = false
    this.lastBackfill = null
    this.history = null
    this.objects = 0
    this.bytes = 0
    this.purgedSnaps = w.NONE
    this.rolledTo = null
    this.doubt = 0
    this.statsInvalid = false
    this.scrub = null
    this.backfilledObjects = 0
    this.blankSince = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgInfo, m) }
  static decode(b) { return w.decode(readPgInfo, b) }
}
function writePgInfo(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastUpdate
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastComplete
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.logTail
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastEpochStarted
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.lastIntervalStarted
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.lastUserVersion
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.backfillMin
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.lastBackfill
  if (v != null) { b[p++] = 74; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.history
  if (v != null) { b[p++] = 82; s = p++; p = writePgHistory(v, b, p); p = w.writeLength(b, s, p) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU64(b, p, v) }
  { const list = m.purgedSnaps; if (list != null && list.length > 0) { b[p++] = 106; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.rolledTo
  if (v != null) { b[p++] = 114; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.doubt
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU32(b, p, v) }
  v = m.statsInvalid
  if (v != null && v !== false) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.scrub
  if (v != null) { b[p++] = 162; b[p++] = 1; s = p++; p = writePgScrubInfo(v, b, p); p = w.writeLength(b, s, p) }
  v = m.backfilledObjects
  if (v != null && v !== 0) { b[p++] = 184; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.blankSince
  if (v != null && v !== 0) { b[p++] = 192; b[p++] = 1; p = w.writeU32(b, p, v) }
  return p
}
function readPgInfo(b, p, to) {
  const m = new PgInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastUpdate = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastComplete = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.logTail = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastEpochStarted = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.lastIntervalStarted = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastUserVersion = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.backfillMin = v; continue
      case 74: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.lastBackfill = v; continue
      case 82: e = w.readEnd(b, p, to); v = readPgHistory(b, w.readTo, e); p = e; m.history = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v); continue
      case 106: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v) } w.checkEnd(p, end); continue }
      case 114: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.rolledTo = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.doubt = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.statsInvalid = v; continue
      case 162: e = w.readEnd(b, p, to); v = readPgScrubInfo(b, w.readTo, e); p = e; m.scrub = v; continue
      case 184: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.backfilledObjects = v; continue
      case 192: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.blankSince = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgFastInfo {
  constructor(m) {
    this.lastUpdate = null
    this.lastComplete = null
    this.lastUserVersion = 0
    this.objects = 0
    this.bytes = 0
    this.logTail = null
    this.answersFrom = null
    this.rolledTo = null
    this.logKeys = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgFastInfo, m) }
  static decode(b) { return w.decode(readPgFastInfo, b) }
}
function writePgFastInfo(m, b, p) {
  let v, s
  v = m.lastUpdate
  if (v != null) { b[p++] = 10; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastComplete
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastUserVersion
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.logTail
  if (v != null) { b[p++] = 50; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.answersFrom
  if (v != null) { b[p++] = 58; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.rolledTo
  if (v != null) { b[p++] = 114; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.logKeys
  if (v != null && v !== 0) { b[p++] = 120; p = w.writeU32(b, p, v) }
  return p
}
function readPgFastInfo(b, p, to) {
  const m = new PgFastInfo()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastUpdate = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.lastComplete = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.lastUserVersion = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 50: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.logTail = v; continue
      case 58: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.answersFrom = v; continue
      case 114: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.rolledTo = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.logKeys = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLogEntry {
  constructor(m) {
    this.op = 0
    this.oid = null
    this.version = null
    this.priorVersion = null
    this.reqid = null
    this.userVersion = 0
    this.mtimeMs = 0
    this.returnCode = 0
    this.undoable = false
    this.snaps = w.NONE
    this.outputs = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLogEntry, m) }
  static decode(b) { return w.decode(readPgLogEntry, b) }
}
function writePgLogEntry(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.oid
  if (v != null) { b[p++] = 18; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.priorVersion
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.reqid
  if (v != null) { b[p++] = 42; s = p++; p = writeReqId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.returnCode
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeS32(b, p, v) }
  v = m.undoable
  if (v != null && v !== false) { b[p++] = 72; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.snaps; if (list != null && list.length > 0) { b[p++] = 82; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.outputs
  if (v != null && v.length > 0) { b[p++] = 90; p = w.writeBytes(b, p, v) }
  return p
}
function readPgLogEntry(b, p, to) {
  const m = new PgLogEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 18: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.priorVersion = v; continue
      case 42: e = w.readEnd(b, p, to); v = readReqId(b, w.readTo, e); p = e; m.reqid = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.returnCode = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.undoable = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v); continue
      case 82: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.snaps === w.NONE) m.snaps = [v]; else m.snaps.push(v) } w.checkEnd(p, end); continue }
      case 90: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.outputs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLogDup {
  constructor(m) {
    this.reqid = null
    this.version = null
    this.userVersion = 0
    this.returnCode = 0
    this.outputs = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLogDup, m) }
  static decode(b) { return w.decode(readPgLogDup, b) }
}
function writePgLogDup(m, b, p) {
  let v, s
  v = m.reqid
  if (v != null) { b[p++] = 10; s = p++; p = writeReqId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.returnCode
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  v = m.outputs
  if (v != null && v.length > 0) { b[p++] = 42; p = w.writeBytes(b, p, v) }
  return p
}
function readPgLogDup(b, p, to) {
  const m = new PgLogDup()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readReqId(b, w.readTo, e); p = e; m.reqid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.returnCode = v; continue
      case 42: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.outputs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLogSegment {
  constructor(m) {
    this.entries = w.NONE
    this.dups = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLogSegment, m) }
  static decode(b) { return w.decode(readPgLogSegment, b) }
}
function writePgLogSegment(m, b, p) {
  let v, s
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writePgLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.dups; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writePgLogDup(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPgLogSegment(b, p, to) {
  const m = new PgLogSegment()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 18: e = w.readEnd(b, p, to); v = readPgLogDup(b, w.readTo, e); p = e; w.countItem(); if (m.dups === w.NONE) m.dups = [v]; else m.dups.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgMissingItem {
  constructor(m) {
    this.oid = null
    this.need = null
    this.have = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgMissingItem, m) }
  static decode(b) { return w.decode(readPgMissingItem, b) }
}
function writePgMissingItem(m, b, p) {
  let v, s
  v = m.oid
  if (v != null) { b[p++] = 10; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.need
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.have
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readPgMissingItem(b, p, to) {
  const m = new PgMissingItem()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.need = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.have = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PastInterval {
  constructor(m) {
    this.first = 0
    this.last = 0
    this.up = w.NONE
    this.acting = w.NONE
    this.primary = 0
    this.maybeWentRw = false
    this.unknown = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePastInterval, m) }
  static decode(b) { return w.decode(readPastInterval, b) }
}
function writePastInterval(m, b, p) {
  let v, s
  v = m.first
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.last
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.up; if (list != null && list.length > 0) { b[p++] = 26; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.acting; if (list != null && list.length > 0) { b[p++] = 34; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeS32(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.primary
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeS32(b, p, v) }
  v = m.maybeWentRw
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.unknown
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPastInterval(b, p, to) {
  const m = new PastInterval()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.first = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.last = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.up === w.NONE) m.up = [v]; else m.up.push(v); continue
      case 26: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.up === w.NONE) m.up = [v]; else m.up.push(v) } w.checkEnd(p, end); continue }
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v); continue
      case 34: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); w.countItem(); if (m.acting === w.NONE) m.acting = [v]; else m.acting.push(v) } w.checkEnd(p, end); continue }
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.primary = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.maybeWentRw = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.unknown = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PastIntervals {
  constructor(m) {
    this.intervals = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePastIntervals, m) }
  static decode(b) { return w.decode(readPastIntervals, b) }
}
function writePastIntervals(m, b, p) {
  let v, s
  { const list = m.intervals; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writePastInterval(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPastIntervals(b, p, to) {
  const m = new PastIntervals()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPastInterval(b, w.readTo, e); p = e; w.countItem(); if (m.intervals === w.NONE) m.intervals = [v]; else m.intervals.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgRecord {
  constructor(m) {
    this.version = 0
    this.compat = 0
    this.info = null
    this.past = null
    this.epoch = 0
    this.pgNum = 0
    this.snapIndexStale = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgRecord, m) }
  static decode(b) { return w.decode(readPgRecord, b) }
}
function writePgRecord(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.info
  if (v != null) { b[p++] = 26; s = p++; p = writePgInfo(v, b, p); p = w.writeLength(b, s, p) }
  v = m.past
  if (v != null) { b[p++] = 34; s = p++; p = writePastIntervals(v, b, p); p = w.writeLength(b, s, p) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  v = m.pgNum
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.snapIndexStale
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPgRecord(b, p, to) {
  const m = new PgRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgInfo(b, w.readTo, e); p = e; m.info = v; continue
      case 34: e = w.readEnd(b, p, to); v = readPastIntervals(b, w.readTo, e); p = e; m.past = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.pgNum = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.snapIndexStale = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdSuperblock {
  constructor(m) {
    this.version = 0
    this.compat = 0
    this.oldestMap = 0
    this.newestMap = 0
    this.mounted = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdSuperblock, m) }
  static decode(b) { return w.decode(readOsdSuperblock, b) }
}
function writeOsdSuperblock(m, b, p) {
  let v
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.oldestMap
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.newestMap
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.mounted
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU32(b, p, v) }
  return p
}
function readOsdSuperblock(b, p, to) {
  const m = new OsdSuperblock()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.oldestMap = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.newestMap = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mounted = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgQuery {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.type = 0
    this.since = null
    this.history = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgQuery, m) }
  static decode(b) { return w.decode(readPgQuery, b) }
}
function writePgQuery(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.type
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.since
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.history
  if (v != null) { b[p++] = 42; s = p++; p = writePgHistory(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readPgQuery(b, p, to) {
  const m = new PgQuery()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.type = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.since = v; continue
      case 42: e = w.readEnd(b, p, to); v = readPgHistory(b, w.readTo, e); p = e; m.history = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgNotify {
  constructor(m) {
    this.epoch = 0
    this.queryEpoch = 0
    this.pg = null
    this.info = null
    this.past = null
    this.readableMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgNotify, m) }
  static decode(b) { return w.decode(readPgNotify, b) }
}
function writePgNotify(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.queryEpoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.info
  if (v != null) { b[p++] = 34; s = p++; p = writePgInfo(v, b, p); p = w.writeLength(b, s, p) }
  v = m.past
  if (v != null) { b[p++] = 42; s = p++; p = writePastIntervals(v, b, p); p = w.writeLength(b, s, p) }
  v = m.readableMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  return p
}
function readPgNotify(b, p, to) {
  const m = new PgNotify()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.queryEpoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = readPgInfo(b, w.readTo, e); p = e; m.info = v; continue
      case 42: e = w.readEnd(b, p, to); v = readPastIntervals(b, w.readTo, e); p = e; m.past = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.readableMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLogMsg {
  constructor(m) {
    this.epoch = 0
    this.queryEpoch = 0
    this.pg = null
    this.info = null
    this.tail = null
    this.head = null
    this.entries = w.NONE
    this.missing = w.NONE
    this.past = null
    this.activate = false
    this.leaseStamp = 0
    this.leaseMs = 0
    this.dups = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLogMsg, m) }
  static decode(b) { return w.decode(readPgLogMsg, b) }
}
function writePgLogMsg(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.queryEpoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.info
  if (v != null) { b[p++] = 34; s = p++; p = writePgInfo(v, b, p); p = w.writeLength(b, s, p) }
  v = m.tail
  if (v != null) { b[p++] = 42; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.head
  if (v != null) { b[p++] = 50; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.entries; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writePgLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.missing; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; s = p++; p = writePgMissingItem(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.past
  if (v != null) { b[p++] = 74; s = p++; p = writePastIntervals(v, b, p); p = w.writeLength(b, s, p) }
  v = m.activate
  if (v != null && v !== false) { b[p++] = 80; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.leaseStamp
  if (v != null && v !== 0) { b[p++] = 89; p = w.writeDouble(b, p, v) }
  v = m.leaseMs
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU32(b, p, v) }
  { const list = m.dups; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 162; b[p++] = 1; s = p++; p = writePgLogDup(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPgLogMsg(b, p, to) {
  const m = new PgLogMsg()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.queryEpoch = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = readPgInfo(b, w.readTo, e); p = e; m.info = v; continue
      case 42: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.tail = v; continue
      case 50: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.head = v; continue
      case 58: e = w.readEnd(b, p, to); v = readPgLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.entries === w.NONE) m.entries = [v]; else m.entries.push(v); continue
      case 66: e = w.readEnd(b, p, to); v = readPgMissingItem(b, w.readTo, e); p = e; w.countItem(); if (m.missing === w.NONE) m.missing = [v]; else m.missing.push(v); continue
      case 74: e = w.readEnd(b, p, to); v = readPastIntervals(b, w.readTo, e); p = e; m.past = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.activate = v; continue
      case 89: v = w.readDouble(b, p); p += 8; m.leaseStamp = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.leaseMs = v; continue
      case 162: e = w.readEnd(b, p, to); v = readPgLogDup(b, w.readTo, e); p = e; w.countItem(); if (m.dups === w.NONE) m.dups = [v]; else m.dups.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgInfoMsg {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.info = null
    this.activated = false
    this.leaseStamp = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgInfoMsg, m) }
  static decode(b) { return w.decode(readPgInfoMsg, b) }
}
function writePgInfoMsg(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.info
  if (v != null) { b[p++] = 26; s = p++; p = writePgInfo(v, b, p); p = w.writeLength(b, s, p) }
  v = m.activated
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.leaseStamp
  if (v != null && v !== 0) { b[p++] = 41; p = w.writeDouble(b, p, v) }
  return p
}
function readPgInfoMsg(b, p, to) {
  const m = new PgInfoMsg()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgInfo(b, w.readTo, e); p = e; m.info = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.activated = v; continue
      case 41: v = w.readDouble(b, p); p += 8; m.leaseStamp = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgRemove {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgRemove, m) }
  static decode(b) { return w.decode(readPgRemove, b) }
}
function writePgRemove(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readPgRemove(b, p, to) {
  const m = new PgRemove()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class LeaseItem {
  constructor(m) {
    this.pg = null
    this.epoch = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeLeaseItem, m) }
  static decode(b) { return w.decode(readLeaseItem, b) }
}
function writeLeaseItem(m, b, p) {
  let v, s
  v = m.pg
  if (v != null) { b[p++] = 10; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  return p
}
function readLeaseItem(b, p, to) {
  const m = new LeaseItem()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLease {
  constructor(m) {
    this.stamp = 0
    this.leaseMs = 0
    this.items = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLease, m) }
  static decode(b) { return w.decode(readPgLease, b) }
}
function writePgLease(m, b, p) {
  let v, s
  v = m.stamp
  if (v != null && v !== 0) { b[p++] = 9; p = w.writeDouble(b, p, v) }
  v = m.leaseMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.items; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeLeaseItem(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPgLease(b, p, to) {
  const m = new PgLease()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 9: v = w.readDouble(b, p); p += 8; m.stamp = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.leaseMs = v; continue
      case 26: e = w.readEnd(b, p, to); v = readLeaseItem(b, w.readTo, e); p = e; w.countItem(); if (m.items === w.NONE) m.items = [v]; else m.items.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgLeaseAck {
  constructor(m) {
    this.stamp = 0
    this.items = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgLeaseAck, m) }
  static decode(b) { return w.decode(readPgLeaseAck, b) }
}
function writePgLeaseAck(m, b, p) {
  let v, s
  v = m.stamp
  if (v != null && v !== 0) { b[p++] = 9; p = w.writeDouble(b, p, v) }
  { const list = m.items; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeLeaseItem(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPgLeaseAck(b, p, to) {
  const m = new PgLeaseAck()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 9: v = w.readDouble(b, p); p += 8; m.stamp = v; continue
      case 18: e = w.readEnd(b, p, to); v = readLeaseItem(b, w.readTo, e); p = e; w.countItem(); if (m.items === w.NONE) m.items = [v]; else m.items.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreChange {
  constructor(m) {
    this.op = 0
    this.offset = 0
    this.length = 0
    this.dataLen = 0
    this.pairs = w.NONE
    this.keys = w.NONE
    this.gte = ''
    this.lt = ''
    this.value = w.NO_BYTES
    this.oid = null
    this.to = null
    this.cid = null
    this.toCid = ''
    this.toOffset = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreChange, m) }
  static decode(b) { return w.decode(readStoreChange, b) }
}
function writeStoreChange(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.length
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.dataLen
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  { const list = m.pairs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.keys; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; p = w.writeText(b, p, v) } }
  v = m.gte
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.lt
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 74; p = w.writeBytes(b, p, v) }
  v = m.oid
  if (v != null) { b[p++] = 82; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.to
  if (v != null) { b[p++] = 90; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.cid
  if (v != null) { b[p++] = 98; p = w.writeText(b, p, v) }
  v = m.toCid
  if (v != null && v !== '') { b[p++] = 106; p = w.writeText(b, p, v) }
  v = m.toOffset
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU64(b, p, v) }
  return p
}
function readStoreChange(b, p, to) {
  const m = new StoreChange()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.length = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.dataLen = v; continue
      case 42: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.pairs === w.NONE) m.pairs = [v]; else m.pairs.push(v); continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.keys === w.NONE) m.keys = [v]; else m.keys.push(v); continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.gte = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.lt = v; continue
      case 74: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
      case 82: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 90: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.to = v; continue
      case 98: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cid = v; continue
      case 106: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.toCid = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.toOffset = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RepOp {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.entry = null
    this.changes = w.NONE
    this.trimTo = null
    this.objects = 0
    this.bytes = 0
    this.committedTo = null
    this.before = w.NONE
    this.purgedSnaps = w.NONE
    this.logOnly = false
    this.traceparent = ''
    this.replyWithOthers = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRepOp, m) }
  static decode(b) { return w.decode(readRepOp, b) }
}
function writeRepOp(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.entry
  if (v != null) { b[p++] = 26; s = p++; p = writePgLogEntry(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.changes; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeStoreChange(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.trimTo
  if (v != null) { b[p++] = 42; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.committedTo
  if (v != null) { b[p++] = 66; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.before; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 74; s = p++; p = writePgLogEntry(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.purgedSnaps; if (list != null && list.length > 0) { b[p++] = 82; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU64(b, p, v) } p = w.writeLength(b, s, p) } }
  v = m.logOnly
  if (v != null && v !== false) { b[p++] = 120; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.traceparent
  if (v != null && v !== '') { b[p++] = 130; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.replyWithOthers
  if (v != null && v !== false) { b[p++] = 136; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRepOp(b, p, to) {
  const m = new RepOp()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgLogEntry(b, w.readTo, e); p = e; m.entry = v; continue
      case 34: e = w.readEnd(b, p, to); v = readStoreChange(b, w.readTo, e); p = e; w.countItem(); if (m.changes === w.NONE) m.changes = [v]; else m.changes.push(v); continue
      case 42: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.trimTo = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 66: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.committedTo = v; continue
      case 74: e = w.readEnd(b, p, to); v = readPgLogEntry(b, w.readTo, e); p = e; w.countItem(); if (m.before === w.NONE) m.before = [v]; else m.before.push(v); continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v); continue
      case 82: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; w.countItem(); if (m.purgedSnaps === w.NONE) m.purgedSnaps = [v]; else m.purgedSnaps.push(v) } w.checkEnd(p, end); continue }
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.logOnly = v; continue
      case 130: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.traceparent = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.replyWithOthers = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class EcRead {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.tid = 0
    this.oid = null
    this.version = null
    this.offset = 0
    this.length = 0
    this.attrs = false
    this.traceparent = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeEcRead, m) }
  static decode(b) { return w.decode(readEcRead, b) }
}
function writeEcRead(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.oid
  if (v != null) { b[p++] = 34; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 42; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.length
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.attrs
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.traceparent
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  return p
}
function readEcRead(b, p, to) {
  const m = new EcRead()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 42: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.length = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.attrs = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.traceparent = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class EcReadReply {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.tid = 0
    this.result = 0
    this.attrs = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeEcReadReply, m) }
  static decode(b) { return w.decode(readEcReadReply, b) }
}
function writeEcReadReply(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readEcReadReply(b, p, to) {
  const m = new EcReadReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 42: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class EcRollForward {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.to = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeEcRollForward, m) }
  static decode(b) { return w.decode(readEcRollForward, b) }
}
function writeEcRollForward(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.to
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readEcRollForward(b, p, to) {
  const m = new EcRollForward()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.to = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RepOpReply {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.version = null
    this.result = 0
    this.roomBytes = null
    this.more = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRepOpReply, m) }
  static decode(b) { return w.decode(readRepOpReply, b) }
}
function writeRepOpReply(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 26; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeS32(b, p, v) }
  v = m.roomBytes
  if (v != null) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.more; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writeRepOpReply(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRepOpReply(b, p, to) {
  const m = new RepOpReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.roomBytes = v; continue
      case 50: e = w.readEnd(b, p, to); v = readRepOpReply(b, w.readTo, e); p = e; w.countItem(); if (m.more === w.NONE) m.more = [v]; else m.more.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgPull {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.oid = null
    this.need = null
    this.offset = 0
    this.omapAfter = null
    this.omapDone = false
    this.old = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgPull, m) }
  static decode(b) { return w.decode(readPgPull, b) }
}
function writePgPull(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.need
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.omapAfter
  if (v != null) { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.omapDone
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.old
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPgPull(b, p, to) {
  const m = new PgPull()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.need = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.omapAfter = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.omapDone = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.old = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgPush {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.oid = null
    this.version = null
    this.first = false
    this.last = false
    this.offset = 0
    this.size = 0
    this.attrs = w.NONE
    this.omapHeader = w.NO_BYTES
    this.omap = w.NONE
    this.omapDone = false
    this.pulled = false
    this.result = 0
    this.removed = false
    this.backfill = false
    this.omapLast = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgPush, m) }
  static decode(b) { return w.decode(readPgPush, b) }
}
function writePgPush(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.first
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.last
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 74; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapHeader
  if (v != null && v.length > 0) { b[p++] = 82; p = w.writeBytes(b, p, v) }
  { const list = m.omap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 90; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapDone
  if (v != null && v !== false) { b[p++] = 96; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.pulled
  if (v != null && v !== false) { b[p++] = 104; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeS32(b, p, v) }
  v = m.removed
  if (v != null && v !== false) { b[p++] = 120; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.backfill
  if (v != null && v !== false) { b[p++] = 128; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.omapLast
  if (v != null) { b[p++] = 138; b[p++] = 1; p = w.writeText(b, p, v) }
  return p
}
function readPgPush(b, p, to) {
  const m = new PgPush()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.first = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.last = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 74: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 82: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.omapHeader = v; continue
      case 90: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.omap === w.NONE) m.omap = [v]; else m.omap.push(v); continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.omapDone = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.pulled = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 120: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.removed = v; continue
      case 128: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.backfill = v; continue
      case 138: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.omapLast = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgPushReply {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.oid = null
    this.version = null
    this.nextOffset = 0
    this.last = false
    this.result = 0
    this.backfill = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgPushReply, m) }
  static decode(b) { return w.decode(readPgPushReply, b) }
}
function writePgPushReply(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 34; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  v = m.nextOffset
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.last
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeS32(b, p, v) }
  v = m.backfill
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPgPushReply(b, p, to) {
  const m = new PgPushReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 34: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.nextOffset = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.last = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.backfill = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgScan {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.after = null
    this.fromStart = false
    this.until = null
    this.toEnd = false
    this.max = 0
    this.named = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgScan, m) }
  static decode(b) { return w.decode(readPgScan, b) }
}
function writePgScan(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.after
  if (v != null) { b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.fromStart
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.until
  if (v != null) { b[p++] = 42; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.toEnd
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.max
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  { const list = m.named; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readPgScan(b, p, to) {
  const m = new PgScan()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.after = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.fromStart = v; continue
      case 42: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.until = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.toEnd = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.max = v; continue
      case 66: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; w.countItem(); if (m.named === w.NONE) m.named = [v]; else m.named.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class ScanItem {
  constructor(m) {
    this.oid = null
    this.version = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeScanItem, m) }
  static decode(b) { return w.decode(readScanItem, b) }
}
function writeScanItem(m, b, p) {
  let v, s
  v = m.oid
  if (v != null) { b[p++] = 10; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.version
  if (v != null) { b[p++] = 18; s = p++; p = writeEversion(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readScanItem(b, p, to) {
  const m = new ScanItem()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readEversion(b, w.readTo, e); p = e; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgScanReply {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.items = w.NONE
    this.end = false
    this.result = 0
    this.named = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgScanReply, m) }
  static decode(b) { return w.decode(readPgScanReply, b) }
}
function writePgScanReply(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.items; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeScanItem(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.end
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeS32(b, p, v) }
  v = m.named
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readPgScanReply(b, p, to) {
  const m = new PgScanReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readScanItem(b, w.readTo, e); p = e; w.countItem(); if (m.items === w.NONE) m.items = [v]; else m.items.push(v); continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.named = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class PgBackfillProgress {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.lastBackfill = null
    this.complete = false
    this.objects = 0
    this.bytes = 0
    this.reply = false
    this.backfilledObjects = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writePgBackfillProgress, m) }
  static decode(b) { return w.decode(readPgBackfillProgress, b) }
}
function writePgBackfillProgress(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lastBackfill
  if (v != null) { b[p++] = 26; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.complete
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.bytes
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.reply
  if (v != null && v !== false) { b[p++] = 56; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.backfilledObjects
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  return p
}
function readPgBackfillProgress(b, p, to) {
  const m = new PgBackfillProgress()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 26: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.lastBackfill = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.complete = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.bytes = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.reply = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.backfilledObjects = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class BackfillReserve {
  constructor(m) {
    this.epoch = 0
    this.pg = null
    this.kind = 0
    this.priority = 0
    this.seq = 0
    this.recovery = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeBackfillReserve, m) }
  static decode(b) { return w.decode(readBackfillReserve, b) }
}
function writeBackfillReserve(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 18; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.kind
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.priority
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.recovery
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readBackfillReserve(b, p, to) {
  const m = new BackfillReserve()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 18: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.kind = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.priority = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.recovery = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class OsdPing {
  constructor(m) {
    this.epoch = 0
    this.stamp = 0
    this.reply = false
    this.upFrom = 0
    this.roomBytes = null
    this.cleanupBytes = null
    this.fileSystem = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeOsdPing, m) }
  static decode(b) { return w.decode(readOsdPing, b) }
}
function writeOsdPing(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.stamp
  if (v != null && v !== 0) { b[p++] = 17; p = w.writeDouble(b, p, v) }
  v = m.reply
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.upFrom
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.roomBytes
  if (v != null) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.cleanupBytes
  if (v != null) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.fileSystem
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readOsdPing(b, p, to) {
  const m = new OsdPing()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 17: v = w.readDouble(b, p); p += 8; m.stamp = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.reply = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.upFrom = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.roomBytes = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.cleanupBytes = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.fileSystem = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CopyGet {
  constructor(m) {
    this.epoch = 0
    this.tid = 0
    this.pg = null
    this.oid = null
    this.offset = 0
    this.length = 0
    this.after = null
    this.version = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCopyGet, m) }
  static decode(b) { return w.decode(readCopyGet, b) }
}
function writeCopyGet(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.pg
  if (v != null) { b[p++] = 26; s = p++; p = writePgId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.oid
  if (v != null) { b[p++] = 34; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.length
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU32(b, p, v) }
  v = m.after
  if (v != null) { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.version
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  return p
}
function readCopyGet(b, p, to) {
  const m = new CopyGet()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 26: e = w.readEnd(b, p, to); v = readPgId(b, w.readTo, e); p = e; m.pg = v; continue
      case 34: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.length = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.after = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CopyGetReply {
  constructor(m) {
    this.epoch = 0
    this.tid = 0
    this.result = 0
    this.retarget = false
    this.userVersion = 0
    this.piece = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCopyGetReply, m) }
  static decode(b) { return w.decode(readCopyGetReply, b) }
}
function writeCopyGetReply(m, b, p) {
  let v, s
  v = m.epoch
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.tid
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.result
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeS32(b, p, v) }
  v = m.retarget
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.userVersion
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.piece
  if (v != null && v.length > 0) { b[p++] = 50; p = w.writeBytes(b, p, v) }
  return p
}
function readCopyGetReply(b, p, to) {
  const m = new CopyGetReply()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.epoch = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.tid = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; v = w.s32Of(v); m.result = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.retarget = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.userVersion = v; continue
      case 50: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.piece = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class CopyPiece {
  constructor(m) {
    this.size = 0
    this.attrs = w.NONE
    this.omapHeader = w.NO_BYTES
    this.omap = w.NONE
    this.end = false
    this.mtimeMs = 0
    this.mtimeNs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeCopyPiece, m) }
  static decode(b) { return w.decode(readCopyPiece, b) }
}
function writeCopyPiece(m, b, p) {
  let v, s
  v = m.size
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapHeader
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  { const list = m.omap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.end
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.mtimeNs
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  return p
}
function readCopyPiece(b, p, to) {
  const m = new CopyPiece()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 18: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.omapHeader = v; continue
      case 34: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.omap === w.NONE) m.omap = [v]; else m.omap.push(v); continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.mtimeNs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwPair {
  constructor(m) {
    this.name = ''
    this.value = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwPair, m) }
  static decode(b) { return w.decode(readRgwPair, b) }
}
function writeRgwPair(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  return p
}
function readRgwPair(b, p, to) {
  const m = new RgwPair()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwZone {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.name = ''
    this.createdMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwZone, m) }
  static decode(b) { return w.decode(readRgwZone, b) }
}
function writeRgwZone(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readRgwZone(b, p, to) {
  const m = new RgwZone()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwStorageClass {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.pool = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwStorageClass, m) }
  static decode(b) { return w.decode(readRgwStorageClass, b) }
}
function writeRgwStorageClass(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.pool
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readRgwStorageClass(b, p, to) {
  const m = new RgwStorageClass()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.pool = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwAccessKey {
  constructor(m) {
    this.accessKey = ''
    this.secretKey = ''
    this.subuser = ''
    this.inactive = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwAccessKey, m) }
  static decode(b) { return w.decode(readRgwAccessKey, b) }
}
function writeRgwAccessKey(m, b, p) {
  let v, s
  v = m.accessKey
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.secretKey
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.subuser
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.inactive
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwAccessKey(b, p, to) {
  const m = new RgwAccessKey()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.accessKey = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.secretKey = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.subuser = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.inactive = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwUser {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.uid = ''
    this.displayName = ''
    this.email = ''
    this.suspended = false
    this.maxBuckets = 0
    this.admin = false
    this.keys = w.NONE
    this.createdMs = 0
    this.policies = w.NONE
    this.attached = w.NONE
    this.caps = w.NONE
    this.subusers = w.NONE
    this.uniqueId = ''
    this.path = ''
    this.tags = w.NONE
    this.swiftKeys = w.NONE
    this.swiftMetadata = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwUser, m) }
  static decode(b) { return w.decode(readRgwUser, b) }
}
function writeRgwUser(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.uid
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.displayName
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.email
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.suspended
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.maxBuckets
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.admin
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  { const list = m.keys; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 74; s = p++; p = writeRgwAccessKey(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  { const list = m.policies; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 242; b[p++] = 1; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.attached; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 250; b[p++] = 1; p = w.writeText(b, p, v) } }
  { const list = m.caps; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 130; b[p++] = 2; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.subusers; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 138; b[p++] = 2; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.uniqueId
  if (v != null && v !== '') { b[p++] = 146; b[p++] = 2; p = w.writeText(b, p, v) }
  v = m.path
  if (v != null && v !== '') { b[p++] = 154; b[p++] = 2; p = w.writeText(b, p, v) }
  { const list = m.tags; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 162; b[p++] = 2; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.swiftKeys; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 194; b[p++] = 2; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.swiftMetadata; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 202; b[p++] = 2; s = p++; p = writeRgwSwiftItem(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwUser(b, p, to) {
  const m = new RgwUser()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uid = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.displayName = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.email = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.suspended = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxBuckets = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.admin = v; continue
      case 74: e = w.readEnd(b, p, to); v = readRgwAccessKey(b, w.readTo, e); p = e; w.countItem(); if (m.keys === w.NONE) m.keys = [v]; else m.keys.push(v); continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 242: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.policies === w.NONE) m.policies = [v]; else m.policies.push(v); continue
      case 250: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.attached === w.NONE) m.attached = [v]; else m.attached.push(v); continue
      case 258: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.caps === w.NONE) m.caps = [v]; else m.caps.push(v); continue
      case 266: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.subusers === w.NONE) m.subusers = [v]; else m.subusers.push(v); continue
      case 274: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uniqueId = v; continue
      case 282: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.path = v; continue
      case 290: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.tags === w.NONE) m.tags = [v]; else m.tags.push(v); continue
      case 322: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.swiftKeys === w.NONE) m.swiftKeys = [v]; else m.swiftKeys.push(v); continue
      case 330: e = w.readEnd(b, p, to); v = readRgwSwiftItem(b, w.readTo, e); p = e; w.countItem(); if (m.swiftMetadata === w.NONE) m.swiftMetadata = [v]; else m.swiftMetadata.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwSwiftItem {
  constructor(m) {
    this.name = ''
    this.value = ''
    this.setter = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwSwiftItem, m) }
  static decode(b) { return w.decode(readRgwSwiftItem, b) }
}
function writeRgwSwiftItem(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.setter
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readRgwSwiftItem(b, p, to) {
  const m = new RgwSwiftItem()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.value = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.setter = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwRole {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.name = ''
    this.path = ''
    this.id = ''
    this.description = ''
    this.createdMs = 0
    this.trust = ''
    this.maxSessionS = 0
    this.policies = w.NONE
    this.attached = w.NONE
    this.tags = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwRole, m) }
  static decode(b) { return w.decode(readRgwRole, b) }
}
function writeRgwRole(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.path
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.id
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.description
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  v = m.trust
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.maxSessionS
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  { const list = m.policies; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 82; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.attached; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 90; p = w.writeText(b, p, v) } }
  { const list = m.tags; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwRole(b, p, to) {
  const m = new RgwRole()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.path = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.description = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.trust = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.maxSessionS = v; continue
      case 82: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.policies === w.NONE) m.policies = [v]; else m.policies.push(v); continue
      case 90: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.attached === w.NONE) m.attached = [v]; else m.attached.push(v); continue
      case 98: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.tags === w.NONE) m.tags = [v]; else m.tags.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwOidcProvider {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.url = ''
    this.clientIds = w.NONE
    this.thumbprints = w.NONE
    this.createdMs = 0
    this.tags = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwOidcProvider, m) }
  static decode(b) { return w.decode(readRgwOidcProvider, b) }
}
function writeRgwOidcProvider(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.url
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  { const list = m.clientIds; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; p = w.writeText(b, p, v) } }
  { const list = m.thumbprints; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; p = w.writeText(b, p, v) } }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  { const list = m.tags; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwOidcProvider(b, p, to) {
  const m = new RgwOidcProvider()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.url = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.clientIds === w.NONE) m.clientIds = [v]; else m.clientIds.push(v); continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; w.countItem(); if (m.thumbprints === w.NONE) m.thumbprints = [v]; else m.thumbprints.push(v); continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 58: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.tags === w.NONE) m.tags = [v]; else m.tags.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwSecret {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.key = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwSecret, m) }
  static decode(b) { return w.decode(readRgwSecret, b) }
}
function writeRgwSecret(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.key
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  return p
}
function readRgwSecret(b, p, to) {
  const m = new RgwSecret()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.key = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwBucket {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.name = ''
    this.id = ''
    this.owner = ''
    this.createdMs = 0
    this.shards = 0
    this.pendingBeside = false
    this.region = ''
    this.renamedTo = ''
    this.settings = w.NONE
    this.versioning = ''
    this.versionedMs = 0
    this.closed = false
    this.acl = null
    this.swiftMetadata = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwBucket, m) }
  static decode(b) { return w.decode(readRgwBucket, b) }
}
function writeRgwBucket(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.id
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.owner
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.shards
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  v = m.pendingBeside
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.region
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.renamedTo
  if (v != null && v !== '') { b[p++] = 82; p = w.writeText(b, p, v) }
  { const list = m.settings; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 90; s = p++; p = writeRgwSetting(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.versioning
  if (v != null && v !== '') { b[p++] = 162; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.versionedMs
  if (v != null && v !== 0) { b[p++] = 168; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.closed
  if (v != null && v !== false) { b[p++] = 176; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.acl
  if (v != null) { b[p++] = 242; b[p++] = 1; s = p++; p = writeRgwAcl(v, b, p); p = w.writeLength(b, s, p) }
  { const list = m.swiftMetadata; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 194; b[p++] = 2; s = p++; p = writeRgwSwiftItem(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwBucket(b, p, to) {
  const m = new RgwBucket()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.owner = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.shards = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.pendingBeside = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.region = v; continue
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.renamedTo = v; continue
      case 90: e = w.readEnd(b, p, to); v = readRgwSetting(b, w.readTo, e); p = e; w.countItem(); if (m.settings === w.NONE) m.settings = [v]; else m.settings.push(v); continue
      case 162: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.versioning = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.versionedMs = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.closed = v; continue
      case 242: e = w.readEnd(b, p, to); v = readRgwAcl(b, w.readTo, e); p = e; m.acl = v; continue
      case 322: e = w.readEnd(b, p, to); v = readRgwSwiftItem(b, w.readTo, e); p = e; w.countItem(); if (m.swiftMetadata === w.NONE) m.swiftMetadata = [v]; else m.swiftMetadata.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwGrant {
  constructor(m) {
    this.id = ''
    this.group = ''
    this.permission = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwGrant, m) }
  static decode(b) { return w.decode(readRgwGrant, b) }
}
function writeRgwGrant(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.group
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.permission
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readRgwGrant(b, p, to) {
  const m = new RgwGrant()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.group = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.permission = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwAcl {
  constructor(m) {
    this.grants = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwAcl, m) }
  static decode(b) { return w.decode(readRgwAcl, b) }
}
function writeRgwAcl(m, b, p) {
  let v, s
  { const list = m.grants; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 10; s = p++; p = writeRgwGrant(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwAcl(b, p, to) {
  const m = new RgwAcl()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readRgwGrant(b, w.readTo, e); p = e; w.countItem(); if (m.grants === w.NONE) m.grants = [v]; else m.grants.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwSetting {
  constructor(m) {
    this.name = ''
    this.document = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwSetting, m) }
  static decode(b) { return w.decode(readRgwSetting, b) }
}
function writeRgwSetting(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.document
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readRgwSetting(b, p, to) {
  const m = new RgwSetting()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.document = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwUserBuckets {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.count = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwUserBuckets, m) }
  static decode(b) { return w.decode(readRgwUserBuckets, b) }
}
function writeRgwUserBuckets(m, b, p) {
  let v
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.count
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  return p
}
function readRgwUserBuckets(b, p, to) {
  const m = new RgwUserBuckets()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.count = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwUserBucket {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.id = ''
    this.createdMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwUserBucket, m) }
  static decode(b) { return w.decode(readRgwUserBucket, b) }
}
function writeRgwUserBucket(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.id
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readRgwUserBucket(b, p, to) {
  const m = new RgwUserBucket()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwChecksum {
  constructor(m) {
    this.algorithm = ''
    this.type = ''
    this.value = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwChecksum, m) }
  static decode(b) { return w.decode(readRgwChecksum, b) }
}
function writeRgwChecksum(m, b, p) {
  let v, s
  v = m.algorithm
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.type
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readRgwChecksum(b, p, to) {
  const m = new RgwChecksum()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.algorithm = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.type = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwDirEntry {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.size = 0
    this.etag = ''
    this.mtimeMs = 0
    this.owner = ''
    this.checksumAlgorithm = ''
    this.checksumType = ''
    this.storageClass = ''
    this.restoredUntilMs = 0
    this.versionId = ''
    this.marker = false
    this.more = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwDirEntry, m) }
  static decode(b) { return w.decode(readRgwDirEntry, b) }
}
function writeRgwDirEntry(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.etag
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.owner
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.checksumAlgorithm
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.checksumType
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.storageClass
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.restoredUntilMs
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.versionId
  if (v != null && v !== '') { b[p++] = 162; b[p++] = 1; p = w.writeText(b, p, v) }
  v = m.marker
  if (v != null && v !== false) { b[p++] = 168; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.more
  if (v != null && v !== false) { b[p++] = 176; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwDirEntry(b, p, to) {
  const m = new RgwDirEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.etag = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.owner = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.checksumAlgorithm = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.checksumType = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.storageClass = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.restoredUntilMs = v; continue
      case 162: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.versionId = v; continue
      case 168: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.marker = v; continue
      case 176: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.more = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwVersion {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.id = ''
    this.isNull = false
    this.marker = false
    this.first = false
    this.uploadId = ''
    this.entry = null
    this.lock = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwVersion, m) }
  static decode(b) { return w.decode(readRgwVersion, b) }
}
function writeRgwVersion(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.id
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.isNull
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.marker
  if (v != null && v !== false) { b[p++] = 40; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.first
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.uploadId
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.entry
  if (v != null) { b[p++] = 66; s = p++; p = writeRgwDirEntry(v, b, p); p = w.writeLength(b, s, p) }
  v = m.lock
  if (v != null) { b[p++] = 74; s = p++; p = writeRgwLock(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readRgwVersion(b, p, to) {
  const m = new RgwVersion()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.id = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.isNull = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.marker = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.first = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uploadId = v; continue
      case 66: e = w.readEnd(b, p, to); v = readRgwDirEntry(b, w.readTo, e); p = e; m.entry = v; continue
      case 74: e = w.readEnd(b, p, to); v = readRgwLock(b, w.readTo, e); p = e; m.lock = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwLock {
  constructor(m) {
    this.mode = ''
    this.retainUntilMs = 0
    this.legalHold = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwLock, m) }
  static decode(b) { return w.decode(readRgwLock, b) }
}
function writeRgwLock(m, b, p) {
  let v, s
  v = m.mode
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.retainUntilMs
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.legalHold
  if (v != null && v !== false) { b[p++] = 24; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwLock(b, p, to) {
  const m = new RgwLock()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.mode = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.retainUntilMs = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.legalHold = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwPending {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.op = ''
    this.startedMs = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwPending, m) }
  static decode(b) { return w.decode(readRgwPending, b) }
}
function writeRgwPending(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.op
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.startedMs
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  return p
}
function readRgwPending(b, p, to) {
  const m = new RgwPending()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.op = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.startedMs = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwPiece {
  constructor(m) {
    this.number = 0
    this.size = 0
    this.tag = ''
    this.stripeSize = 0
    this.checksum = ''
    this.etag = ''
    this.pool = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwPiece, m) }
  static decode(b) { return w.decode(readRgwPiece, b) }
}
function writeRgwPiece(m, b, p) {
  let v, s
  v = m.number
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.stripeSize
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.checksum
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.etag
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.pool
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readRgwPiece(b, p, to) {
  const m = new RgwPiece()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.number = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeSize = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.checksum = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.etag = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.pool = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwManifest {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.pieces = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwManifest, m) }
  static decode(b) { return w.decode(readRgwManifest, b) }
}
function writeRgwManifest(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  { const list = m.pieces; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeRgwPiece(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readRgwManifest(b, p, to) {
  const m = new RgwManifest()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = readRgwPiece(b, w.readTo, e); p = e; w.countItem(); if (m.pieces === w.NONE) m.pieces = [v]; else m.pieces.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwMetadata {
  constructor(m) {
    this.contentType = ''
    this.cacheControl = ''
    this.contentDisposition = ''
    this.contentEncoding = ''
    this.contentLanguage = ''
    this.expires = ''
    this.user = w.NONE
    this.tags = w.NONE
    this.redirect = ''
    this.large = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwMetadata, m) }
  static decode(b) { return w.decode(readRgwMetadata, b) }
}
function writeRgwMetadata(m, b, p) {
  let v, s
  v = m.contentType
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.cacheControl
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.contentDisposition
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.contentEncoding
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.contentLanguage
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.expires
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  { const list = m.user; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.tags; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.redirect
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.large
  if (v != null) { b[p++] = 194; b[p++] = 2; s = p++; p = writeRgwLargeObject(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readRgwMetadata(b, p, to) {
  const m = new RgwMetadata()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.contentType = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cacheControl = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.contentDisposition = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.contentEncoding = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.contentLanguage = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.expires = v; continue
      case 58: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.user === w.NONE) m.user = [v]; else m.user.push(v); continue
      case 66: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.tags === w.NONE) m.tags = [v]; else m.tags.push(v); continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.redirect = v; continue
      case 322: e = w.readEnd(b, p, to); v = readRgwLargeObject(b, w.readTo, e); p = e; m.large = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwLargeObject {
  constructor(m) {
    this.prefix = ''
    this.size = 0
    this.etag = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwLargeObject, m) }
  static decode(b) { return w.decode(readRgwLargeObject, b) }
}
function writeRgwLargeObject(m, b, p) {
  let v, s
  v = m.prefix
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.etag
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  return p
}
function readRgwLargeObject(b, p, to) {
  const m = new RgwLargeObject()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.prefix = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.etag = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwCrypt {
  constructor(m) {
    this.mode = ''
    this.keyId = ''
    this.master = ''
    this.sealed = w.NO_BYTES
    this.context = ''
    this.bucketKey = false
    this.keyMd5 = ''
    this.vault = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwCrypt, m) }
  static decode(b) { return w.decode(readRgwCrypt, b) }
}
function writeRgwCrypt(m, b, p) {
  let v, s
  v = m.mode
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.keyId
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  v = m.master
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.sealed
  if (v != null && v.length > 0) { b[p++] = 34; p = w.writeBytes(b, p, v) }
  v = m.context
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.bucketKey
  if (v != null && v !== false) { b[p++] = 48; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.keyMd5
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.vault
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwCrypt(b, p, to) {
  const m = new RgwCrypt()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.mode = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.keyId = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.master = v; continue
      case 34: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.sealed = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.context = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.bucketKey = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.keyMd5 = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.vault = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwHead {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.tag = ''
    this.size = 0
    this.etag = ''
    this.mtimeMs = 0
    this.owner = ''
    this.metadata = null
    this.checksum = null
    this.headSize = 0
    this.stripeSize = 0
    this.parts = 0
    this.uploadId = ''
    this.manifestSize = 0
    this.storageClass = ''
    this.tail = null
    this.restoredUntilMs = 0
    this.acl = null
    this.crypt = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwHead, m) }
  static decode(b) { return w.decode(readRgwHead, b) }
}
function writeRgwHead(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.etag
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.owner
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.metadata
  if (v != null) { b[p++] = 66; s = p++; p = writeRgwMetadata(v, b, p); p = w.writeLength(b, s, p) }
  v = m.checksum
  if (v != null) { b[p++] = 74; s = p++; p = writeRgwChecksum(v, b, p); p = w.writeLength(b, s, p) }
  v = m.headSize
  if (v != null && v !== 0) { b[p++] = 80; p = w.writeU64(b, p, v) }
  v = m.stripeSize
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  v = m.parts
  if (v != null && v !== 0) { b[p++] = 96; p = w.writeU32(b, p, v) }
  v = m.uploadId
  if (v != null && v !== '') { b[p++] = 106; p = w.writeText(b, p, v) }
  v = m.manifestSize
  if (v != null && v !== 0) { b[p++] = 112; p = w.writeU32(b, p, v) }
  v = m.storageClass
  if (v != null && v !== '') { b[p++] = 122; p = w.writeText(b, p, v) }
  v = m.tail
  if (v != null) { b[p++] = 130; b[p++] = 1; s = p++; p = writeRgwPiece(v, b, p); p = w.writeLength(b, s, p) }
  v = m.restoredUntilMs
  if (v != null && v !== 0) { b[p++] = 136; b[p++] = 1; p = w.writeU64(b, p, v) }
  v = m.acl
  if (v != null) { b[p++] = 242; b[p++] = 1; s = p++; p = writeRgwAcl(v, b, p); p = w.writeLength(b, s, p) }
  v = m.crypt
  if (v != null) { b[p++] = 250; b[p++] = 1; s = p++; p = writeRgwCrypt(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readRgwHead(b, p, to) {
  const m = new RgwHead()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.etag = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.owner = v; continue
      case 66: e = w.readEnd(b, p, to); v = readRgwMetadata(b, w.readTo, e); p = e; m.metadata = v; continue
      case 74: e = w.readEnd(b, p, to); v = readRgwChecksum(b, w.readTo, e); p = e; m.checksum = v; continue
      case 80: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.headSize = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeSize = v; continue
      case 96: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.parts = v; continue
      case 106: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uploadId = v; continue
      case 112: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.manifestSize = v; continue
      case 122: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.storageClass = v; continue
      case 130: e = w.readEnd(b, p, to); v = readRgwPiece(b, w.readTo, e); p = e; m.tail = v; continue
      case 136: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.restoredUntilMs = v; continue
      case 242: e = w.readEnd(b, p, to); v = readRgwAcl(b, w.readTo, e); p = e; m.acl = v; continue
      case 250: e = w.readEnd(b, p, to); v = readRgwCrypt(b, w.readTo, e); p = e; m.crypt = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwUpload {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.uploadId = ''
    this.owner = ''
    this.startedMs = 0
    this.metadata = null
    this.checksumAlgorithm = ''
    this.checksumType = ''
    this.storageClass = ''
    this.pool = ''
    this.initiator = ''
    this.policyHeaders = w.NONE
    this.lock = null
    this.acl = null
    this.crypt = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwUpload, m) }
  static decode(b) { return w.decode(readRgwUpload, b) }
}
function writeRgwUpload(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.uploadId
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.owner
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.startedMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.metadata
  if (v != null) { b[p++] = 50; s = p++; p = writeRgwMetadata(v, b, p); p = w.writeLength(b, s, p) }
  v = m.checksumAlgorithm
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.checksumType
  if (v != null && v !== '') { b[p++] = 66; p = w.writeText(b, p, v) }
  v = m.storageClass
  if (v != null && v !== '') { b[p++] = 74; p = w.writeText(b, p, v) }
  v = m.pool
  if (v != null && v !== '') { b[p++] = 82; p = w.writeText(b, p, v) }
  v = m.initiator
  if (v != null && v !== '') { b[p++] = 90; p = w.writeText(b, p, v) }
  { const list = m.policyHeaders; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.lock
  if (v != null) { b[p++] = 162; b[p++] = 1; s = p++; p = writeRgwLock(v, b, p); p = w.writeLength(b, s, p) }
  v = m.acl
  if (v != null) { b[p++] = 242; b[p++] = 1; s = p++; p = writeRgwAcl(v, b, p); p = w.writeLength(b, s, p) }
  v = m.crypt
  if (v != null) { b[p++] = 250; b[p++] = 1; s = p++; p = writeRgwCrypt(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readRgwUpload(b, p, to) {
  const m = new RgwUpload()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uploadId = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.owner = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.startedMs = v; continue
      case 50: e = w.readEnd(b, p, to); v = readRgwMetadata(b, w.readTo, e); p = e; m.metadata = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.checksumAlgorithm = v; continue
      case 66: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.checksumType = v; continue
      case 74: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.storageClass = v; continue
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.pool = v; continue
      case 90: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.initiator = v; continue
      case 98: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.policyHeaders === w.NONE) m.policyHeaders = [v]; else m.policyHeaders.push(v); continue
      case 162: e = w.readEnd(b, p, to); v = readRgwLock(b, w.readTo, e); p = e; m.lock = v; continue
      case 242: e = w.readEnd(b, p, to); v = readRgwAcl(b, w.readTo, e); p = e; m.acl = v; continue
      case 250: e = w.readEnd(b, p, to); v = readRgwCrypt(b, w.readTo, e); p = e; m.crypt = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwPart {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.number = 0
    this.size = 0
    this.etag = ''
    this.mtimeMs = 0
    this.tag = ''
    this.stripeSize = 0
    this.checksum = null
    this.pool = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwPart, m) }
  static decode(b) { return w.decode(readRgwPart, b) }
}
function writeRgwPart(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.number
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU32(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  v = m.etag
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.mtimeMs
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.tag
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  v = m.stripeSize
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU32(b, p, v) }
  v = m.checksum
  if (v != null) { b[p++] = 74; s = p++; p = writeRgwChecksum(v, b, p); p = w.writeLength(b, s, p) }
  v = m.pool
  if (v != null && v !== '') { b[p++] = 82; p = w.writeText(b, p, v) }
  return p
}
function readRgwPart(b, p, to) {
  const m = new RgwPart()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.number = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.etag = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.mtimeMs = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.tag = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.stripeSize = v; continue
      case 74: e = w.readEnd(b, p, to); v = readRgwChecksum(b, w.readTo, e); p = e; m.checksum = v; continue
      case 82: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.pool = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwGcEntry {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.bucketId = ''
    this.key = ''
    this.headTag = ''
    this.uploadId = ''
    this.pieces = w.NONE
    this.garbage = false
    this.version = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwGcEntry, m) }
  static decode(b) { return w.decode(readRgwGcEntry, b) }
}
function writeRgwGcEntry(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.bucketId
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.key
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.headTag
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.uploadId
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  { const list = m.pieces; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 58; s = p++; p = writeRgwPiece(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.garbage
  if (v != null && v !== false) { b[p++] = 64; p = w.writeU32(b, p, v ? 1 : 0) }
  v = m.version
  if (v != null && v !== false) { b[p++] = 160; b[p++] = 1; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readRgwGcEntry(b, p, to) {
  const m = new RgwGcEntry()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.bucketId = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.key = v; continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.headTag = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.uploadId = v; continue
      case 58: e = w.readEnd(b, p, to); v = readRgwPiece(b, w.readTo, e); p = e; w.countItem(); if (m.pieces === w.NONE) m.pieces = [v]; else m.pieces.push(v); continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.garbage = v; continue
      case 160: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.version = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwTopic {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.name = ''
    this.owner = ''
    this.createdMs = 0
    this.attributes = w.NONE
    this.ownerId = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwTopic, m) }
  static decode(b) { return w.decode(readRgwTopic, b) }
}
function writeRgwTopic(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.name
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.owner
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.createdMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  { const list = m.attributes; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 50; s = p++; p = writeRgwPair(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.ownerId
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readRgwTopic(b, p, to) {
  const m = new RgwTopic()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.owner = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.createdMs = v; continue
      case 50: e = w.readEnd(b, p, to); v = readRgwPair(b, w.readTo, e); p = e; w.countItem(); if (m.attributes === w.NONE) m.attributes = [v]; else m.attributes.push(v); continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.ownerId = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class RgwEvent {
  constructor(m) {
    this.v = 0
    this.compat = 0
    this.group = ''
    this.sequencer = ''
    this.queuedMs = 0
    this.body = ''
    this.recipient = ''
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeRgwEvent, m) }
  static decode(b) { return w.decode(readRgwEvent, b) }
}
function writeRgwEvent(m, b, p) {
  let v, s
  v = m.v
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.group
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.sequencer
  if (v != null && v !== '') { b[p++] = 34; p = w.writeText(b, p, v) }
  v = m.queuedMs
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.body
  if (v != null && v !== '') { b[p++] = 50; p = w.writeText(b, p, v) }
  v = m.recipient
  if (v != null && v !== '') { b[p++] = 58; p = w.writeText(b, p, v) }
  return p
}
function readRgwEvent(b, p, to) {
  const m = new RgwEvent()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.v = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.group = v; continue
      case 34: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.sequencer = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.queuedMs = v; continue
      case 50: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.body = v; continue
      case 58: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.recipient = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StateHead {
  constructor(m) {
    this.takenMs = 0
    this.clockOffsetMs = 0
    this.layout = ''
    this.keyrings = w.NO_ENTRIES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStateHead, m) }
  static decode(b) { return w.decode(readStateHead, b) }
}
function writeStateHead(m, b, p) {
  let v, s
  v = m.takenMs
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.clockOffsetMs
  if (v != null && v !== 0) { b[p++] = 17; p = w.writeDouble(b, p, v) }
  v = m.layout
  if (v != null && v !== '') { b[p++] = 26; p = w.writeText(b, p, v) }
  v = m.keyrings
  if (v != null) for (const k of Object.keys(v)) { b[p++] = 34; s = p++; b[p++] = 10; p = w.writeText(b, p, k); b[p++] = 18; p = w.writeText(b, p, v[k]); p = w.writeLength(b, s, p) }
  return p
}
function readStateHead(b, p, to) {
  const m = new StateHead()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.takenMs = v; continue
      case 17: v = w.readDouble(b, p); p += 8; m.clockOffsetMs = v; continue
      case 26: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.layout = v; continue
      case 34: {
      e = w.readEnd(b, p, to); p = w.readTo; let k = ''; v = ''; while (p < e) { const t = b[p++], to = e, f = w.readEnd(b, p, to); if (t === 10) k = w.readText(b, w.readTo, f); else if (t === 18) v = w.readText(b, w.readTo, f); p = f }
      w.countItem(); if (m.keyrings === w.NO_ENTRIES) m.keyrings = {}
      if (k !== '__proto__') m.keyrings[k] = v
      continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StatePair {
  constructor(m) {
    this.key = w.NO_BYTES
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStatePair, m) }
  static decode(b) { return w.decode(readStatePair, b) }
}
function writeStatePair(m, b, p) {
  let v, s
  v = m.key
  if (v != null && v.length > 0) { b[p++] = 10; p = w.writeBytes(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readStatePair(b, p, to) {
  const m = new StatePair()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.key = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StateRecord {
  constructor(m) {
    this.head = null
    this.daemon = ''
    this.pairs = w.NONE
    this.meta = w.NONE
    this.collection = ''
    this.object = null
    this.size = 0
    this.attrs = w.NONE
    this.omapHeader = null
    this.omap = w.NONE
    this.offset = 0
    this.data = w.NO_BYTES
    this.end = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStateRecord, m) }
  static decode(b) { return w.decode(readStateRecord, b) }
}
function writeStateRecord(m, b, p) {
  let v, s
  v = m.head
  if (v != null) { b[p++] = 10; s = p++; p = writeStateHead(v, b, p); p = w.writeLength(b, s, p) }
  v = m.daemon
  if (v != null && v !== '') { b[p++] = 18; p = w.writeText(b, p, v) }
  { const list = m.pairs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 26; s = p++; p = writeStatePair(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.meta; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.collection
  if (v != null && v !== '') { b[p++] = 42; p = w.writeText(b, p, v) }
  v = m.object
  if (v != null) { b[p++] = 50; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU64(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 66; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapHeader
  if (v != null) { b[p++] = 74; p = w.writeBytes(b, p, v) }
  { const list = m.omap; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 82; s = p++; p = writeKeyValue(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.offset
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU64(b, p, v) }
  v = m.data
  if (v != null && v.length > 0) { b[p++] = 98; p = w.writeBytes(b, p, v) }
  v = m.end
  if (v != null && v !== false) { b[p++] = 104; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readStateRecord(b, p, to) {
  const m = new StateRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = readStateHead(b, w.readTo, e); p = e; m.head = v; continue
      case 18: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.daemon = v; continue
      case 26: e = w.readEnd(b, p, to); v = readStatePair(b, w.readTo, e); p = e; w.countItem(); if (m.pairs === w.NONE) m.pairs = [v]; else m.pairs.push(v); continue
      case 34: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.meta === w.NONE) m.meta = [v]; else m.meta.push(v); continue
      case 42: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.collection = v; continue
      case 50: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.object = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 66: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 74: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.omapHeader = v; continue
      case 82: e = w.readEnd(b, p, to); v = readKeyValue(b, w.readTo, e); p = e; w.countItem(); if (m.omap === w.NONE) m.omap = [v]; else m.omap.push(v); continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.offset = v; continue
      case 98: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.data = v; continue
      case 104: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.end = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreSuperblock {
  constructor(m) {
    this.version = 0
    this.compat = 0
    this.uuid = w.NO_BYTES
    this.blockBytes = 0
    this.sizeBytes = 0
    this.logBytes = 0
    this.logStart = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreSuperblock, m) }
  static decode(b) { return w.decode(readStoreSuperblock, b) }
}
function writeStoreSuperblock(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.uuid
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  v = m.blockBytes
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU32(b, p, v) }
  v = m.sizeBytes
  if (v != null && v !== 0) { b[p++] = 40; p = w.writeU64(b, p, v) }
  v = m.logBytes
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.logStart
  if (v != null && v !== 0) { b[p++] = 56; p = w.writeU32(b, p, v) }
  return p
}
function readStoreSuperblock(b, p, to) {
  const m = new StoreSuperblock()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.uuid = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.blockBytes = v; continue
      case 40: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.sizeBytes = v; continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.logBytes = v; continue
      case 56: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.logStart = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreStats {
  constructor(m) {
    this.nextId = 0
    this.objects = 0
    this.blocks = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreStats, m) }
  static decode(b) { return w.decode(readStoreStats, b) }
}
function writeStoreStats(m, b, p) {
  let v
  v = m.nextId
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  v = m.objects
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  v = m.blocks
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  return p
}
function readStoreStats(b, p, to) {
  const m = new StoreStats()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.nextId = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.objects = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.blocks = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreCheckpoint {
  constructor(m) {
    this.seq = 0
    this.ranges = w.NONE
    this.whole = 0
    this.oldLogDone = false
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreCheckpoint, m) }
  static decode(b) { return w.decode(readStoreCheckpoint, b) }
}
function writeStoreCheckpoint(m, b, p) {
  let v, s
  v = m.seq
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.ranges; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; p = w.writeBytes(b, p, v) } }
  v = m.whole
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.oldLogDone
  if (v != null && v !== false) { b[p++] = 32; p = w.writeU32(b, p, v ? 1 : 0) }
  return p
}
function readStoreCheckpoint(b, p, to) {
  const m = new StoreCheckpoint()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.seq = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; w.countItem(); if (m.ranges === w.NONE) m.ranges = [v]; else m.ranges.push(v); continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.whole = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; v = v !== 0; m.oldLogDone = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreRecord {
  constructor(m) {
    this.cid = ''
    this.oid = null
    this.travelled = w.NO_BYTES
    this.changes = w.NONE
    this.spans = w.NONE
    this.spilled = null
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreRecord, m) }
  static decode(b) { return w.decode(readStoreRecord, b) }
}
function writeStoreRecord(m, b, p) {
  let v, s
  v = m.cid
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.oid
  if (v != null) { b[p++] = 18; s = p++; p = writeObjectId(v, b, p); p = w.writeLength(b, s, p) }
  v = m.travelled
  if (v != null && v.length > 0) { b[p++] = 26; p = w.writeBytes(b, p, v) }
  { const list = m.changes; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeStoreChange(v, b, p); p = w.writeLength(b, s, p) } }
  { const list = m.spans; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeStoreSpan(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.spilled
  if (v != null) { b[p++] = 50; s = p++; p = writeStoreSpan(v, b, p); p = w.writeLength(b, s, p) }
  return p
}
function readStoreRecord(b, p, to) {
  const m = new StoreRecord()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.cid = v; continue
      case 18: e = w.readEnd(b, p, to); v = readObjectId(b, w.readTo, e); p = e; m.oid = v; continue
      case 26: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.travelled = v; continue
      case 34: e = w.readEnd(b, p, to); v = readStoreChange(b, w.readTo, e); p = e; w.countItem(); if (m.changes === w.NONE) m.changes = [v]; else m.changes.push(v); continue
      case 42: e = w.readEnd(b, p, to); v = readStoreSpan(b, w.readTo, e); p = e; w.countItem(); if (m.spans === w.NONE) m.spans = [v]; else m.spans.push(v); continue
      case 50: e = w.readEnd(b, p, to); v = readStoreSpan(b, w.readTo, e); p = e; m.spilled = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreTravelled {
  constructor(m) {
    this.changes = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreTravelled, m) }
  static decode(b) { return w.decode(readStoreTravelled, b) }
}
function writeStoreTravelled(m, b, p) {
  let v, s
  { const list = m.changes; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeStoreChange(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readStoreTravelled(b, p, to) {
  const m = new StoreTravelled()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 34: e = w.readEnd(b, p, to); v = readStoreChange(b, w.readTo, e); p = e; w.countItem(); if (m.changes === w.NONE) m.changes = [v]; else m.changes.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreSpan {
  constructor(m) {
    this.op = 0
    this.first = 0
    this.end = 0
    this.sums = w.NONE
    this.runs = w.NONE
    this.damaged = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreSpan, m) }
  static decode(b) { return w.decode(readStoreSpan, b) }
}
function writeStoreSpan(m, b, p) {
  let v, s
  v = m.op
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.first
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.end
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.sums; if (list != null && list.length > 0) { b[p++] = 34; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeFixed32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.runs; if (list != null && list.length > 0) { b[p++] = 42; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.damaged; if (list != null && list.length > 0) { b[p++] = 50; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readStoreSpan(b, p, to) {
  const m = new StoreSpan()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.op = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.first = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.end = v; continue
      case 37: v = w.readFixed32(b, p); p += 4; w.countItem(); if (m.sums === w.NONE) m.sums = [v]; else m.sums.push(v); continue
      case 34: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = w.readFixed32(b, p); p += 4; w.countItem(); if (m.sums === w.NONE) m.sums = [v]; else m.sums.push(v) } w.checkEnd(p, end); continue }
      case 40: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.runs === w.NONE) m.runs = [v]; else m.runs.push(v); continue
      case 42: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.runs === w.NONE) m.runs = [v]; else m.runs.push(v) } w.checkEnd(p, end); continue }
      case 48: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.damaged === w.NONE) m.damaged = [v]; else m.damaged.push(v); continue
      case 50: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.damaged === w.NONE) m.damaged = [v]; else m.damaged.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreCollection {
  constructor(m) {
    this.version = 0
    this.compat = 0
    this.id = 0
    this.parts = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreCollection, m) }
  static decode(b) { return w.decode(readStoreCollection, b) }
}
function writeStoreCollection(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.id
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  { const list = m.parts; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 34; s = p++; p = writeStorePart(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readStoreCollection(b, p, to) {
  const m = new StoreCollection()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 34: e = w.readEnd(b, p, to); v = readStorePart(b, w.readTo, e); p = e; w.countItem(); if (m.parts === w.NONE) m.parts = [v]; else m.parts.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StorePart {
  constructor(m) {
    this.from = 0
    this.id = 0
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStorePart, m) }
  static decode(b) { return w.decode(readStorePart, b) }
}
function writeStorePart(m, b, p) {
  let v
  v = m.from
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.id
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU64(b, p, v) }
  return p
}
function readStorePart(b, p, to) {
  const m = new StorePart()
  let v
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.from = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreAttr {
  constructor(m) {
    this.name = ''
    this.value = w.NO_BYTES
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreAttr, m) }
  static decode(b) { return w.decode(readStoreAttr, b) }
}
function writeStoreAttr(m, b, p) {
  let v, s
  v = m.name
  if (v != null && v !== '') { b[p++] = 10; p = w.writeText(b, p, v) }
  v = m.value
  if (v != null && v.length > 0) { b[p++] = 18; p = w.writeBytes(b, p, v) }
  return p
}
function readStoreAttr(b, p, to) {
  const m = new StoreAttr()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 10: e = w.readEnd(b, p, to); v = w.readText(b, w.readTo, e); p = e; m.name = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.value = v; continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreExtents {
  constructor(m) {
    this.runs = w.NONE
    this.checksums = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreExtents, m) }
  static decode(b) { return w.decode(readStoreExtents, b) }
}
function writeStoreExtents(m, b, p) {
  let v, s
  { const list = m.runs; if (list != null && list.length > 0) { b[p++] = 10; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeU32(b, p, v) } p = w.writeLength(b, s, p) } }
  { const list = m.checksums; if (list != null && list.length > 0) { b[p++] = 18; s = p++; for (let i = 0; i < list.length; i++) { v = list[i]; p = w.writeFixed32(b, p, v) } p = w.writeLength(b, s, p) } }
  return p
}
function readStoreExtents(b, p, to) {
  const m = new StoreExtents()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.runs === w.NONE) m.runs = [v]; else m.runs.push(v); continue
      case 10: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; w.countItem(); if (m.runs === w.NONE) m.runs = [v]; else m.runs.push(v) } w.checkEnd(p, end); continue }
      case 21: v = w.readFixed32(b, p); p += 4; w.countItem(); if (m.checksums === w.NONE) m.checksums = [v]; else m.checksums.push(v); continue
      case 18: { const end = w.readEnd(b, p, to); p = w.readTo; while (p < end) { v = w.readFixed32(b, p); p += 4; w.countItem(); if (m.checksums === w.NONE) m.checksums = [v]; else m.checksums.push(v) } w.checkEnd(p, end); continue }
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreOnode {
  constructor(m) {
    this.version = 0
    this.compat = 0
    this.id = 0
    this.size = 0
    this.attrs = w.NONE
    this.omapId = 0
    this.omapHeader = null
    this.shareGroup = 0
    this.shards = 0
    this.extents = null
    this.blocks = 0
    this.omapLayers = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreOnode, m) }
  static decode(b) { return w.decode(readStoreOnode, b) }
}
function writeStoreOnode(m, b, p) {
  let v, s
  v = m.version
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU32(b, p, v) }
  v = m.compat
  if (v != null && v !== 0) { b[p++] = 16; p = w.writeU32(b, p, v) }
  v = m.id
  if (v != null && v !== 0) { b[p++] = 24; p = w.writeU64(b, p, v) }
  v = m.size
  if (v != null && v !== 0) { b[p++] = 32; p = w.writeU64(b, p, v) }
  { const list = m.attrs; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 42; s = p++; p = writeStoreAttr(v, b, p); p = w.writeLength(b, s, p) } }
  v = m.omapId
  if (v != null && v !== 0) { b[p++] = 48; p = w.writeU64(b, p, v) }
  v = m.omapHeader
  if (v != null) { b[p++] = 58; p = w.writeBytes(b, p, v) }
  v = m.shareGroup
  if (v != null && v !== 0) { b[p++] = 64; p = w.writeU64(b, p, v) }
  v = m.shards
  if (v != null && v !== 0) { b[p++] = 72; p = w.writeU32(b, p, v) }
  v = m.extents
  if (v != null) { b[p++] = 82; s = p++; p = writeStoreExtents(v, b, p); p = w.writeLength(b, s, p) }
  v = m.blocks
  if (v != null && v !== 0) { b[p++] = 88; p = w.writeU32(b, p, v) }
  { const list = m.omapLayers; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 98; s = p++; p = writeStoreOmapLayer(v, b, p); p = w.writeLength(b, s, p) } }
  return p
}
function readStoreOnode(b, p, to) {
  const m = new StoreOnode()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.version = v; continue
      case 16: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.compat = v; continue
      case 24: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 32: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.size = v; continue
      case 42: e = w.readEnd(b, p, to); v = readStoreAttr(b, w.readTo, e); p = e; w.countItem(); if (m.attrs === w.NONE) m.attrs = [v]; else m.attrs.push(v); continue
      case 48: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.omapId = v; continue
      case 58: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; m.omapHeader = v; continue
      case 64: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.shareGroup = v; continue
      case 72: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.shards = v; continue
      case 82: e = w.readEnd(b, p, to); v = readStoreExtents(b, w.readTo, e); p = e; m.extents = v; continue
      case 88: v = b[p++]; if (v > 127) { v = w.readU32(b, p, v); p = w.readTo }; m.blocks = v; continue
      case 98: e = w.readEnd(b, p, to); v = readStoreOmapLayer(b, w.readTo, e); p = e; w.countItem(); if (m.omapLayers === w.NONE) m.omapLayers = [v]; else m.omapLayers.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
class StoreOmapLayer {
  constructor(m) {
    this.id = 0
    this.ranges = w.NONE
    if (m !== undefined) w.assign(this, m)
  }
  static encode(m) { return w.encode(writeStoreOmapLayer, m) }
  static decode(b) { return w.decode(readStoreOmapLayer, b) }
}
function writeStoreOmapLayer(m, b, p) {
  let v, s
  v = m.id
  if (v != null && v !== 0) { b[p++] = 8; p = w.writeU64(b, p, v) }
  { const list = m.ranges; if (list != null) for (let i = 0; i < list.length; i++) { v = list[i]; b[p++] = 18; p = w.writeBytes(b, p, v) } }
  return p
}
function readStoreOmapLayer(b, p, to) {
  const m = new StoreOmapLayer()
  let v, e
  while (p < to) {
    let t = b[p++]
    if (t > 127) { t = w.readU32(b, p, t); p = w.readTo }
    switch (t) {
      case 8: v = b[p++]; if (v > 127) { v = w.readU64(b, p, v); p = w.readTo }; m.id = v; continue
      case 18: e = w.readEnd(b, p, to); v = b.subarray(w.readTo, e); p = e; w.countItem(); if (m.ranges === w.NONE) m.ranges = [v]; else m.ranges.push(v); continue
    }
    p = w.skip(b, p, to, t)
  }
  w.checkEnd(p, to)
  return m
}
export const sepiola = { CommandRequest, CommandReply, SubscribeRequest, MapUpdate, StatusRequest, StatusReply, Op, OsdOp, OpResult, AllocHint, OsdOpReply, OsdCommand, OsdCommandReply, SnapSet, SnapClone, WatchNotify, WatcherInfo, WatcherList, NotifyAck, NotifyResult, PgList, PgListReply, CopyQuery, CopyReply, Subscription, MonSubscribe, OsdMaps, MonMaps, ConfigUpdate, MonCommand, MonCommandReply, MonGetVersion, MonGetVersionReply, AuthGetTickets, Ticket, ServiceSecret, AuthTickets, ServiceSecrets, OsdBoot, OsdBeacon, OsdFailure, OsdAlive, OsdPgReadyToMerge, OsdPgTemp, OsdMarkMeDown, PgStat, OsdStat, PgStats, PgStatsAck, LogEntry, ServiceBeacon, ClusterLog, ClusterLogAck, DumpFrame, Addr, PgId, Eversion, ReqId, ObjectId, KeyValue, MonInfo, MonMap, PoolSnap, PoolInfo, PgMerge, ErasureProfile, OsdInfo, PgOsds, PgPrimary, UpmapItems, BlocklistEntry, OsdMap, OsdMapIncremental, PgScrubInfo, OsdScrub, ScrubReserve, ScrubMapRequest, ScrubObject, ScrubAttr, ScrubLogged, ScrubMap, LockLocker, LockState, LockLockOp, LockUnlockOp, LockBreakOp, LockGetInfoOp, LockAssertOp, LockSetCookieOp, LockNames, RefcountOp, RefcountRefs, RefcountState, NumopsOp, VersionState, VersionCond, VersionConds, ClsLogEntry, LogHeader, LogAddOp, LogListOp, LogListReply, LogTrimOp, CasRef, CasRefs, CasOp, RgwPrepareOp, RgwCompleteOp, RgwListOp, RgwIndexEntry, RgwListReply, MdsInfo, MdsMap, FsMap, FsMaps, MdsBeacon, MdsFailure, MdsBeaconReply, FileLayout, TimeSpec, RStat, MdsSnapContext, InodeStat, CapGrant, DentryStat, ClientSession, ClientReconnect, ReconnectCap, ClientRequest, CapRelease, ClientReply, SnapInfo, FsStat, FileLock, ClientCaps, ClientCapRelease, ClientSnap, ClientSnapAck, ClientQuota, MdsCommand, MdsCommandReply, MdsLink, MdsLinks, MdsInode, MdsDentry, MdsFnode, MdsUpdate, MdsEvent, MdsJournalHeader, MdsSessionRecord, MdsCompleted, MdsCounter, MdsVoucher, MdsVoucherKey, MdsPurgeItem, MdsOpenFile, MdsSnapRecord, StoreEntry, MonPaxos, MonJoin, MonRefusal, MonForward, MonForwardReply, MonRoute, MonMemory, StoreWriteRecord, MonTransaction, MonIdentity, PaxosPending, AuthEntity, AuthServiceSecrets, AuthServiceSecret, StoredAnswer, StoredLogEntries, StoredLogEntry, PgMapMemory, MsgrHello, MsgrChallenge, MsgrProof, MsgrReady, MsgrRefuse, MsgrBye, TicketContents, SealedTicket, ObjectInfo, ObjectSnaps, ObjectClone, PgHistory, PgInfo, PgFastInfo, PgLogEntry, PgLogDup, PgLogSegment, PgMissingItem, PastInterval, PastIntervals, PgRecord, OsdSuperblock, PgQuery, PgNotify, PgLogMsg, PgInfoMsg, PgRemove, LeaseItem, PgLease, PgLeaseAck, StoreChange, RepOp, EcRead, EcReadReply, EcRollForward, RepOpReply, PgPull, PgPush, PgPushReply, PgScan, ScanItem, PgScanReply, PgBackfillProgress, BackfillReserve, OsdPing, CopyGet, CopyGetReply, CopyPiece, RgwPair, RgwZone, RgwStorageClass, RgwAccessKey, RgwUser, RgwSwiftItem, RgwRole, RgwOidcProvider, RgwSecret, RgwBucket, RgwGrant, RgwAcl, RgwSetting, RgwUserBuckets, RgwUserBucket, RgwChecksum, RgwDirEntry, RgwVersion, RgwLock, RgwPending, RgwPiece, RgwManifest, RgwMetadata, RgwLargeObject, RgwCrypt, RgwHead, RgwUpload, RgwPart, RgwGcEntry, RgwTopic, RgwEvent, StateHead, StatePair, StateRecord, StoreSuperblock, StoreStats, StoreCheckpoint, StoreRecord, StoreTravelled, StoreSpan, StoreCollection, StorePart, StoreAttr, StoreExtents, StoreOnode, StoreOmapLayer }
