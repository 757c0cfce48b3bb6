package io.vicinal.server.cli.backup;

import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.json.Durations;
import io.vicinal.protocol.snapshot.NewSnapshot;
import io.vicinal.protocol.snapshot.RestoreRequest;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.snapshot.SnapshotReference;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keeps collections of a running node as they are, and brings them back. */
@Command(
    name = "snapshot",
    description = {
      "Creates, restores and exports snapshots of a running node's collections.",
      "For time travel, read COLLECTION@SNAPSHOT like a collection."
    },
    footer = {
      "  vicinal snapshot create books@monday --keep-for P7D",
      "  vicinal snapshot list books",
      "  vicinal snapshot restore books@monday --as books --replace",
      "  vicinal snapshot export books@monday books.parquet"
    },
    subcommands = {
      SnapshotCommand.Create.class,
      SnapshotCommand.ListAll.class,
      SnapshotCommand.Verify.class,
      SnapshotCommand.Delete.class,
      SnapshotCommand.Prune.class,
      SnapshotCommand.Restore.class
    })
public final class SnapshotCommand extends CommandGroup {
  private static final String ADDRESS = "COLLECTION@SNAPSHOT";

  private static String path(NodeTarget target, String collection) {
    return target.path(collection) + "/snapshots";
  }

  private static String path(NodeTarget target, SnapshotAddress snapshot) {
    return path(target, snapshot.collection()) + "/" + NodeTarget.encode(snapshot.snapshot());
  }

  private static void delete(NodeTarget target, SnapshotAddress snapshot) {
    // It waits for a segment that is being sealed.
    target.client().patient().delete(path(target, snapshot), SnapshotReference.class);
    target.print("deleted " + snapshot);
  }

  private static String line(Snapshot snapshot) {
    return snapshot.name()
        + "  "
        + snapshot.createdAt()
        + "  "
        + snapshot.records()
        + " records"
        + snapshot.expiresAt().map(moment -> "  until " + moment).orElse("");
  }

  /** Makes one. */
  @Command(
      name = "create",
      description = "Takes a consistent snapshot of a collection.",
      footer = "  vicinal snapshot create books@monday --keep-for P7D")
  static final class Create extends NodeCommand {
    @Parameters(paramLabel = ADDRESS, description = "The collection and the snapshot's name.")
    private String address;

    @Option(
        names = "--keep-for",
        paramLabel = "DURATION",
        description = "Expire after this time, as in P7D or PT12H. Default: never.")
    private @Nullable String keepFor;

    @Override
    public void run() {
      SnapshotAddress wanted = target.usage(() -> SnapshotAddress.of(address));
      Optional<Duration> kept =
          target.usage(
              () -> Optional.ofNullable(keepFor).map(text -> Durations.parse("--keep-for", text)));
      NewSnapshot document = NewSnapshot.of(wanted.snapshot(), kept);
      SnapshotResponse created =
          target
              .client()
              .patient()
              .post(path(target, wanted.collection()), document, SnapshotResponse.class);
      target.print(line(created.toSnapshot()));
    }
  }

  /** Shows them. */
  @Command(
      name = "list",
      description = "Lists a collection's snapshots, oldest first.",
      footer = "  vicinal snapshot list books")
  static final class ListAll extends NodeCommand {
    @Parameters(paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Override
    public void run() {
      SnapshotList answer = target.client().get(path(target, collection), SnapshotList.class);
      target.print(answer.snapshots().stream().map(each -> line(each.toSnapshot())).toList());
    }
  }

  /** Removes one. */
  @Command(
      name = "delete",
      description = "Deletes a snapshot; the collection keeps its records.",
      footer = "  vicinal snapshot delete books@monday")
  static final class Delete extends NodeCommand {
    @Parameters(paramLabel = ADDRESS, description = "The snapshot.")
    private String address;

    @Override
    public void run() {
      SnapshotCommand.delete(target, target.usage(() -> SnapshotAddress.of(address)));
    }
  }

  /** Reads one. */
  @Command(
      name = "verify",
      description = "Verifies the checksums of a snapshot.",
      footer = "  vicinal snapshot verify books@monday")
  static final class Verify extends NodeCommand {
    @Parameters(paramLabel = ADDRESS, description = "The snapshot.")
    private String address;

    @Override
    public void run() {
      SnapshotAddress wanted = target.usage(() -> SnapshotAddress.of(address));
      SnapshotReference document = new SnapshotReference(wanted.collection(), wanted.snapshot());
      target
          .client()
          .patient()
          .post(path(target, wanted) + "/verify", document, SnapshotReference.class);
      target.print(wanted + " is sound");
    }
  }

  /** Removes those that are too many. */
  @Command(
      name = "prune",
      description = "Deletes the oldest snapshots of a collection.",
      footer = "  vicinal snapshot prune books --keep-last 7 --prefix nightly-")
  static final class Prune extends NodeCommand {
    @Mixin private final Retention retention = new Retention();

    @Parameters(paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Override
    public void run() {
      SnapshotList answer = target.client().get(path(target, collection), SnapshotList.class);
      List<Retention.Copy> copies =
          answer.snapshots().stream()
              .map(SnapshotResponse::toSnapshot)
              .map(each -> new Retention.Copy(each.name(), each.createdAt()))
              .toList();
      retention.check(target, copies, "snapshots of '" + collection + "'", "");
      retention
          .excess(copies, Instant.now())
          .forEach(name -> SnapshotCommand.delete(target, new SnapshotAddress(collection, name)));
    }
  }

  /** Makes a collection of one. */
  @Command(
      name = "restore",
      description = "Restores a snapshot as a collection.",
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal snapshot restore books@monday --as books-of-monday",
        "  vicinal snapshot restore books@2026-12-07T08:00:00Z --as books --replace"
      })
  static final class Restore extends NodeCommand {
    @Mixin private final ExpiryOption expiry = new ExpiryOption();

    @Parameters(
        paramLabel = ADDRESS,
        description =
            "The snapshot. COLLECTION@TIMESTAMP selects the newest snapshot as of that time.")
    private String address;

    @Option(
        names = "--as",
        required = true,
        paramLabel = "COLLECTION",
        description = "The name of the restored collection.")
    @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
    private String name;

    @Option(
        names = "--replace",
        description =
            "Replace an existing collection. A collection that is rolled back to its own snapshot"
                + " keeps its snapshots. If a different collection is replaced, its snapshots are"
                + " deleted.")
    private boolean replace;

    @Override
    public void run() {
      SnapshotAddress wanted = target.usage(() -> SnapshotAddress.of(address));
      RestoreRequest document = new RestoreRequest(wanted.toString(), name, replace, expiry.key());
      CollectionDescription answer =
          target.client().patient().post("/v1/restore", document, CollectionDescription.class);
      target.print("restored " + name + " with " + answer.statistics().records() + " records");
    }
  }
}
