package io.vicinal.cluster.replica;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.OfferedState;
import io.vicinal.cluster.peer.OfferedState.Part;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.StateVerifier;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads the state of a shard, or a snapshot of it, from another node.
 *
 * @param group of the shard's log
 */
public record StateDownload(Peers peers, String node, UUID group) {
  private static final Logger logger = LoggerFactory.getLogger(StateDownload.class);

  /** Empties the target of an interrupted copy, but for its segments. */
  static void prepare(StorageDirectory target) {
    // The manifest first, and durably: beside it the rest would pass for complete.
    target.list().stream().filter(ManifestStore::isName).forEach(target::delete);
    target.sync();
    target.list().forEach(target::delete);
  }

  /** Copies a snapshot from the first of some nodes that runs, and has it undamaged. */
  static void fetchFromAny(
      Peers peers, List<String> nodes, UUID group, ByteBuffer what, StorageDirectory target) {
    for (int i = 0; ; i++) {
      try {
        new StateDownload(peers, nodes.get(i), group).fetch(what, target, Optional.empty());
        return;
      } catch (VicinalException e) {
        if (i == nodes.size() - 1) {
          throw e;
        }
        logger.info("a snapshot does not come from node {}: {}", nodes.get(i), e.getMessage());
        target.list().forEach(target::delete);
      }
    }
  }

  /**
   * Has a directory hold what the other node offers. Segments that this node has already are not
   * sent. The manifest gets its name last, when every file has been verified.
   *
   * @param what a {@link SnapshotCopy}; the present state and all snapshots if empty
   * @param target empty, but for the subdirectories of a copy that was interrupted
   * @param former another state, which does not change meanwhile, and whose segments may be shared
   */
  public void fetch(ByteBuffer what, StorageDirectory target, Optional<StorageDirectory> former) {
    fetch(OfferedState.decode(ask(Kind.OFFER_STATE, what)), target, former);
  }

  /** As {@link #fetch} of the present state, which may lack writes that others have applied. */
  void fetchApplied(StorageDirectory target, Optional<StorageDirectory> former) {
    fetch(OfferedState.decode(offerApplied()), target, former);
  }

  private ByteBuffer offerApplied() {
    try {
      return ask(Kind.OFFER_APPLIED_STATE, ByteBuffer.allocate(0));
    } catch (VicinalException e) {
      if (!PeerRequest.isUnknownKind(e)) {
        throw e;
      }
      return ask(Kind.OFFER_STATE, ByteBuffer.allocate(0));
    }
  }

  private void fetch(
      OfferedState offered, StorageDirectory target, Optional<StorageDirectory> former) {
    try {
      List<String> names = offered.subdirectories();
      target.subdirectories().stream()
          .filter(name -> !names.contains(name))
          .forEach(target::deleteSubdirectory);
      names.forEach(name -> fetchSubdirectory(offered, name, target, former));
      offered.filesIn("").forEach(file -> fetchFile(offered, file, target));
    } finally {
      end(offered);
    }
  }

  private void fetchSubdirectory(
      OfferedState offered,
      String name,
      StorageDirectory target,
      Optional<StorageDirectory> former) {
    List<OfferedState.File> files = offered.filesIn(name);
    Optional<ByteBuffer> descriptor =
        files.stream()
            .filter(file -> file.name().equals(SegmentDescriptor.FILE))
            .findAny()
            .map(file -> read(offered, file, 0));
    Predicate<StorageDirectory> hasIt =
        state ->
            descriptor.isPresent()
                && state.subdirectories().contains(name)
                && SegmentCopies.holds(state.subdirectory(name), descriptor.get());
    if (!hasIt.test(target)) {
      target.deleteSubdirectory(name);
      StorageDirectory home = target.subdirectory(name);
      Optional<StorageDirectory> same = former.filter(hasIt).map(state -> state.subdirectory(name));
      if (same.isPresent()) {
        same.get().list().forEach(file -> same.get().link(file, home));
      } else {
        files.forEach(file -> fetchFile(offered, file, home));
      }
    }
    target.subdirectory(name).sync();
  }

  private void fetchFile(OfferedState offered, OfferedState.File file, StorageDirectory home) {
    String unfinished = file.name() + StorageDirectory.TEMPORARY_SUFFIX;
    try (AppendableFile copy = home.create(unfinished)) {
      while (copy.length() < file.bytes()) {
        copy.write(read(offered, file, copy.length()));
      }
      copy.sync();
    }
    if (ManifestStore.isName(file.name())) {
      StateVerifier.verify(home, unfinished);
      // The names of all files, before the manifest that needs them.
      home.sync();
    }
    home.rename(unfinished, file.name());
    home.sync();
  }

  private ByteBuffer read(OfferedState offered, OfferedState.File file, long offset) {
    return ask(Kind.READ_STATE, new Part(offered.offer(), file, offset).encode());
  }

  private void end(OfferedState offered) {
    try {
      ask(Kind.END_OFFER, new Part(offered.offer(), offered.files().get(0), 0).encode());
    } catch (VicinalException e) {
      logger.info("node {} keeps files for a copy that has ended, for a while", node, e);
    }
  }

  private ByteBuffer ask(Kind kind, ByteBuffer body) {
    return FutureValue.of(peers.ask(node, new PeerRequest(kind, group, body).encode()));
  }
}
