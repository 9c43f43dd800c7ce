// The response to GET api/faults/objects?pool=NAME: objects into which a read error can be injected.

export interface PlacedObject {
  readonly name: string
  /** The PG ID, such as 1.a. */
  readonly pg: string
}
