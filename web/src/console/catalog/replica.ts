// Keeps a copy of all objects of one kind current, without loading all of them at each revision.

/** The objects by id, at one revision. */
export interface Snapshot<T> {
  revision: string;
  objects: Map<string, T>;
}

export interface Source<T> {
  loadAll(): Promise<Snapshot<T>>;
  /** The changes up to the present revision. Undefined if they are too many, or the node no longer has them. */
  changesSince(revision: string): Promise<{revision: string; changes: {id: string; action: string}[]} | undefined>;
  loadOne(id: string, revision: string): Promise<T>;
}

export class Replica<T> {
  private snapshot?: Snapshot<T>;
  /** The last update. Parts of a page that need the same objects wait for each other, and so share the first load. */
  private updating: Promise<unknown> = Promise.resolve();

  constructor(private readonly source: Source<T>) {}

  /** The present objects. The map is the same as last time if none has changed. */
  read() {
    const updated = this.updating.then(async () => {
      this.snapshot = await this.update();
      return this.snapshot.objects;
    });
    this.updating = updated.catch(() => {});
    return updated;
  }

  private async update(): Promise<Snapshot<T>> {
    const {snapshot, source} = this;
    const diff = snapshot && (await source.changesSince(snapshot.revision));
    if (!snapshot || !diff) return source.loadAll();
    const {revision, changes} = diff;
    const objects = changes.length > 0 ? new Map(snapshot.objects) : snapshot.objects;
    await Promise.all(
      changes.map(async ({id, action}) =>
        action === "delete" ? objects.delete(id) : objects.set(id, await source.loadOne(id, revision)),
      ),
    );
    return {revision, objects};
  }
}
