package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.OfferedState;
import io.vicinal.cluster.peer.OfferedState.Part;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.manifest.StateVerifier;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.BackedDirectory;
import io.vicinal.core.shared.SegmentReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads the state of a shard, or a snapshot of it, from another node.
 *
 * @param group of the shard's log
 */
public record StateDownload(Peers peers, String node, UUID group) {
  /** What a node keeps free beside a copy that it begins by itself, for its logs. */
  public static final long RESERVE_BYTES = 256L << 20;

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
    OfferedState offered = OfferedState.decode(ask(Kind.OFFER_STATE, what));
    fetch(offered, target, former, new StoredFiles(target.backing()), needingRoomIn(target));
  }

  /**
   * As {@link #fetch} of the present state, for a member whose log lacks trimmed entries. The other
   * node may need this member for a majority, and then cannot catch up. The state that it has
   * applied will do, because this member keeps its vote and every later entry that can be
   * committed.
   *
   * @param history of the log that this node keeps, with which the other node compares its state.
   *     If it is unknown, the other node must catch up
   */
  void fetchForLog(StorageDirectory target, StorageDirectory former, Supplier<ByteBuffer> history) {
    OfferedState offered;
    try {
      offered = OfferedState.decode(ask(Kind.OFFER_STATE, ByteBuffer.allocate(0)));
    } catch (VicinalException e) {
      ByteBuffer known = e.code() == ErrorCode.UNAVAILABLE ? history.get() : ByteBuffer.allocate(0);
      if (!known.hasRemaining()) {
        throw e;
      }
      logger.debug("node {} cannot catch up, and is asked for what it has applied", node, e);
      offered = offerApplied(former, known);
    }
    StoredFiles stored = new StoredFiles(target.backing());
    fetch(offered, target, Optional.of(former), stored, needingRoomIn(target));
  }

  private static LongConsumer needingRoomIn(StorageDirectory target) {
    return bytes -> DiskLevels.requireRoom(target, bytes, "copy a shard");
  }

  /**
   * As {@link #fetch} of the present state, to replace another. It is refused if it might lack a
   * snapshot, or would fill the disk.
   */
  void fetchWhole(StorageDirectory target, StorageDirectory replaced) {
    ByteBuffer offer = ask(Kind.OFFER_WHOLE_STATE, ByteBuffer.allocate(0));
    fetchReplacement(OfferedState.decode(offer), target, replaced);
  }

  /**
   * As {@link #fetchWhole}, but the state may lack writes that others have applied.
   *
   * @param history of the log that this node keeps, with which the other node compares its state
   */
  void fetchApplied(StorageDirectory target, StorageDirectory replaced, ByteBuffer history) {
    fetchReplacement(offerApplied(replaced, history), target, replaced);
  }

  /** Throws {@link ErrorCode#STORAGE_FAILURE} unless so many bytes leave the reserve free. */
  static void requireRoom(StorageDirectory directory, long bytes) {
    long free = directory.freeBytes();
    // A small disk takes a copy as long as it would take the same bytes as new records.
    long headroom = DiskLevels.of(directory).headroom();
    long reserve = headroom == 0 ? RESERVE_BYTES : Math.min(RESERVE_BYTES, headroom);
    if (free - reserve < bytes) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "the copy needs %d bytes and a reserve of %d, and %s has %d free; make room on that disk"
              .formatted(bytes, reserve, directory.location(), free));
    }
  }

  private void fetchReplacement(
      OfferedState offered, StorageDirectory target, StorageDirectory replaced) {
    // A StoppedReplica gives up its state for a copy that fits without the reserve.
    LongConsumer admission =
        ManifestStore.versions(replaced).isEmpty()
            ? needingRoomIn(target)
            : bytes -> requireRoom(target, bytes);
    // A spoiled object may be why the state is replaced.
    fetch(offered, target, Optional.of(replaced), StoredFiles.none(), admission);
  }

  private OfferedState offerApplied(StorageDirectory replaced, ByteBuffer history) {
    try {
      return OfferedState.decode(ask(Kind.OFFER_APPLIED_STATE, history));
    } catch (VicinalException e) {
      if (!PeerRequest.isUnknownKind(e)) {
        throw e;
      }
      return offerOfFormerRelease(replaced);
    }
  }

  /** Such a node omits a snapshot that it cannot read, which looks like one that was deleted. */
  private OfferedState offerOfFormerRelease(StorageDirectory replaced) {
    List<String> lacking =
        new ArrayList<>(replaced.list().stream().filter(SavedSnapshot::isName).toList());
    OfferedState offered = OfferedState.decode(ask(Kind.OFFER_STATE, ByteBuffer.allocate(0)));
    offered.filesIn("").forEach(file -> lacking.remove(file.name()));
    if (!lacking.isEmpty()) {
      end(offered);
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "its state lacks %s; if those snapshots were deleted, move the files out of %s"
              .formatted(lacking, replaced.location()));
    }
    return offered;
  }

  /** Tells {@code admission} how many bytes are to be sent, before the first. */
  private void fetch(
      OfferedState offered,
      StorageDirectory target,
      Optional<StorageDirectory> former,
      StoredFiles stored,
      LongConsumer admission) {
    try {
      List<String> names = offered.subdirectories();
      target.subdirectories().stream()
          .filter(name -> !names.contains(name))
          .forEach(target::deleteSubdirectory);
      List<OfferedState.File> missing = new ArrayList<>();
      for (String name : names) {
        if (!reuse(offered, name, target, former)) {
          missing.addAll(withoutStored(offered, name, target, stored));
        }
      }
      missing.addAll(offered.filesIn(""));
      admission.accept(missing.stream().mapToLong(OfferedState.File::bytes).sum());
      for (OfferedState.File file : missing) {
        String name = file.directory();
        fetchFile(offered, file, name.isEmpty() ? target : target.subdirectory(name));
      }
    } finally {
      end(offered);
    }
  }

  /** Fetches the reference of a segment, and returns the files that it cannot do without. */
  private List<OfferedState.File> withoutStored(
      OfferedState offered, String name, StorageDirectory target, StoredFiles stored) {
    List<OfferedState.File> files = new ArrayList<>(offered.filesIn(name));
    List<OfferedState.File> references =
        files.stream().filter(file -> SegmentReference.isName(file.name())).toList();
    if (!references.isEmpty()) {
      StorageDirectory segment = target.subdirectory(name);
      references.forEach(file -> fetchFile(offered, file, segment));
      Set<String> left = stored.of(SegmentReference.find(segment).orElseThrow());
      files.removeIf(file -> references.contains(file) || left.contains(file.name()));
    }
    return files;
  }

  /** Whether the target has a segment now, without a download. If not, it has no part of it. */
  private boolean reuse(
      OfferedState offered,
      String name,
      StorageDirectory target,
      Optional<StorageDirectory> former) {
    Optional<ByteBuffer> descriptor =
        offered.filesIn(name).stream()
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
      // The lost object of an evicted file may be why the former state is replaced.
      Optional<StorageDirectory> same =
          former
              .filter(hasIt)
              .map(state -> state.subdirectory(name))
              .filter(segment -> !BackedDirectory.of(segment).isRemote());
      if (same.isEmpty()) {
        return false;
      }
      SegmentCopies.link(same.get(), target.subdirectory(name));
    }
    target.subdirectory(name).sync();
    return true;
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
