package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.core.catalog.ExternalEntry;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the definitions of federations and attached directories, which share their names with the
 * collections. Thread safe.
 */
public final class ExternalCollections {
  private final MetadataLog metadata;

  public ExternalCollections(MetadataLog metadata) {
    this.metadata = metadata;
  }

  /** Those that this node knows of. */
  public List<ExternalEntry> all() {
    return metadata.externals();
  }

  /** That of a name, if this node knows of it. */
  public Optional<ExternalEntry> find(String name) {
    return all().stream().filter(each -> each.name().equals(name)).findAny();
  }

  /**
   * Adds one, on every node.
   *
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS}
   */
  public void create(ExternalEntry external) {
    if (metadata.createExternal(external) != MetadataResult.DONE) {
      throw MetadataLog.nameTaken(external.name());
    }
  }

  /**
   * Removes that of a name, whichever node created it; says whether there was one.
   *
   * @param permission runs once one is found, and throws to keep it
   */
  public boolean drop(String name, Runnable permission) {
    metadata.awaitLatest();
    Optional<ExternalEntry> found = find(name);
    found.ifPresent(any -> permission.run());
    return found.isPresent() && metadata.dropExternal(found.get().uuid()) == MetadataResult.DONE;
  }
}
