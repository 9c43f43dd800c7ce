// The answer to GET api/faults/objects?pool=NAME: some objects of which a copy can be damaged.

export interface PlacedObject {
  readonly name: string
  /** 1.a */
  readonly pg: string
}
