// `ceph osd crush class ...`: device classes (hdd, ssd, nvme), which rules use to select OSDs.
import { type CrushMap, removeDeviceClass, setDeviceClass } from '../../../../maps/mod.ts'
import { answer, committed } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { mapOf, missing, osdIds, text } from '../args.ts'
import { CrushCommands, commandsOf } from './access.ts'

export function crushClassCommands(osdmap: OsdMapService): Command[] {
  const crush = new ClassCommands(osdmap)
  const command = commandsOf(crush)
  return [
    command('osd crush class ls', 'r', [], 'list all crush device classes', crush.classLs),
    command('osd crush class ls-osd', 'r', ['class'], 'list all osds belonging to the specific <class>', crush.classLsOsd),
    command('osd crush get-device-class', 'r', ['ids*'], 'get classes of specified osd(s) <id> [<id>...]', crush.getDeviceClass),
    command(
      'osd crush set-device-class',
      'rw',
      ['class', 'ids*'],
      'set the <class> of the osd(s) <id> [<id>...], or use <all|any> to set all',
      crush.setDeviceClass,
    ),
    command('osd crush rm-device-class', 'rw', ['ids*'], 'remove the device class from OSDs', crush.rmDeviceClass),
  ]
}

class ClassCommands extends CrushCommands {
  classLs(request: CommandRequest): CommandResult {
    const names = [...this.crush.classNames].sort((a, b) => a[0] - b[0]).map(([, name]) => name)
    return answer(request, names, () => JSON.stringify(names, undefined, 4))
  }
  #devicesOf(name: string): number[] {
    const cls = this.crush.classId(name)
    return [...this.crush.classOf]
      .filter(([id, own]) => id >= 0 && own === cls)
      .map(([id]) => id)
      .sort((a, b) => a - b)
  }
  classLsOsd(request: CommandRequest): CommandResult {
    const ids = this.#devicesOf(text(request, 'class'))
    return answer(request, ids, ids.join('\n'))
  }
  getDeviceClass(request: CommandRequest): CommandResult {
    const ids = osdIds(request, 'ids', mapOf(this.osdmap))
    const classes = ids.map((osd) => ({ osd, device_class: this.crush.deviceClass(osd) ?? '' }))
    return answer(request, classes, () => [...new Set(classes.map((entry) => entry.device_class))].join('\n'))
  }
  #eachDevice(request: CommandRequest, edit: (crush: CrushMap, id: number) => void): number[] {
    const ids = osdIds(request, 'ids', mapOf(this.osdmap))
    for (const id of ids) if (!this.pending.osd(id)) throw missing(`osd.${id} does not exist`)
    this.pending.editCrush((crush) => {
      for (const id of ids) edit(crush, id)
    })
    return ids
  }
  setDeviceClass(request: CommandRequest): CommandResult {
    const name = text(request, 'class')
    const ids = this.#eachDevice(request, (crush, id) => setDeviceClass(crush, id, name))
    return committed(`set osd(s) ${ids.join(',')} to class '${name}'`)
  }
  rmDeviceClass(request: CommandRequest): CommandResult {
    const ids = this.#eachDevice(request, removeDeviceClass)
    return committed(`done removing class of osd(s): ${ids.join(',')}`)
  }
}
