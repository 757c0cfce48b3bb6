package io.vicinal.server.cli.cluster;

import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.ClusterResponse.LogJson;
import io.vicinal.protocol.cluster.ClusterResponse.MemberJson;
import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import io.vicinal.protocol.cluster.MoveRequest;
import io.vicinal.protocol.cluster.MovesResponse;
import io.vicinal.protocol.cluster.NewNode;
import io.vicinal.protocol.cluster.NodeReference;
import io.vicinal.protocol.cluster.ReplicasRequest;
import io.vicinal.protocol.cluster.SplitRequest;
import io.vicinal.protocol.cluster.VersionsResponse;
import io.vicinal.server.cli.connection.AnswerFormat;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The nodes that work together. */
@Command(
    name = "cluster",
    description = "Shows a cluster's status, and manages its nodes, shards and replicas.",
    footer = {
      "  vicinal cluster status --node http://127.0.0.1:8740",
      "  vicinal cluster move books 2 --from a --to d",
      "  vicinal cluster drain a --wait"
    },
    subcommands = {
      ClusterCommand.Status.class,
      ScrubCommand.class,
      ClusterCommand.Move.class,
      ClusterCommand.Split.class,
      ClusterCommand.Replicas.class,
      ClusterCommand.Balance.class,
      ClusterCommand.Drain.class,
      ClusterCommand.Undrain.class,
      ClusterCommand.Maintenance.class,
      ClusterCommand.Add.class,
      ClusterCommand.Remove.class,
      ClusterCommand.FinalizeUpgrade.class,
      RecoverCommand.class
    })
public final class ClusterCommand extends CommandGroup {
  static final String CLUSTER = "/v1/cluster";
  private static final String NODES = CLUSTER + "/nodes";

  /** A command about one node. */
  abstract static class OfNode extends NodeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    String node;
  }

  /** Shows nodes and logs. */
  @Command(
      name = "status",
      description = {
        "Shows the nodes, this node's Raft logs and the shard placement.",
        "",
        "There is one Raft log for the metadata and one for each shard. A log entry is committed"
            + " when a majority of the replicas has it, and applied when it is visible on this"
            + " node.",
        "The placement is omitted if every node holds every shard. Only the metadata leader is in"
            + " contact with all nodes."
      },
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal cluster status",
        "  vicinal cluster status --json --node http://127.0.0.1:8750"
      })
  static final class Status extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Override
    public void run() {
      ClusterResponse cluster = target.client().get(CLUSTER, ClusterResponse.class);
      format.print(target, cluster, lines(cluster));
    }
  }

  /** Has other nodes have a shard. */
  @Command(
      name = "move",
      description = {
        "Moves, adds or removes a replica of a shard, online.",
        "A new replica first copies the shard."
      },
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal cluster move books 2 --from a --to d",
        "  vicinal cluster move books 2 --to e --wait"
      })
  static final class Move extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();
    @Mixin private final MoveWait wait = new MoveWait();

    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Parameters(index = "1", paramLabel = "SHARD", description = "The shard's number, from 0.")
    private int shard;

    @Option(names = "--from", paramLabel = "NODE", description = "The node that loses its replica.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "NODE", description = "The node that gains a replica.")
    private @Nullable String to;

    @Override
    public void run() {
      MoveRequest wanted = new MoveRequest(collection, shard, from, to);
      MoveRequest begun = target.client().post(CLUSTER + "/moves", wanted, MoveRequest.class);
      format.print(target, begun, "shard " + shard + " of '" + collection + "' is on its way");
      wait.run(target);
    }
  }

  /** Gives a collection more shards. */
  @Command(
      name = "split",
      description = {
        "Splits every shard of a collection, and waits until the split is done.",
        "Searches continue, and writes pause briefly. The new shards stay on the nodes of the old"
            + " shards until you run 'balance'. The command also works on a standalone node."
      },
      footer = {"  vicinal cluster split books 8"})
  static final class Split extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Parameters(
        index = "1",
        paramLabel = "SHARDS",
        description = "The new shard count: two to eight times the current one.")
    private int shards;

    @Override
    public void run() {
      SplitRequest wanted = new SplitRequest(collection, shards);
      SplitRequest done =
          target.client().patient().post(CLUSTER + "/splits", wanted, SplitRequest.class);
      format.print(target, done, "collection '" + collection + "' has " + shards + " shards");
    }
  }

  /** Changes the replica count of a collection. */
  @Command(
      name = "replicas",
      description = {"Changes the replication factor of a collection, online."},
      footer = {"  vicinal cluster replicas books 5 --wait"})
  static final class Replicas extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();
    @Mixin private final MoveWait wait = new MoveWait();

    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Parameters(
        index = "1",
        paramLabel = "COUNT",
        description = "The replication factor, 3 or more.")
    private int count;

    @Override
    public void run() {
      ReplicasRequest wanted = new ReplicasRequest(collection, count);
      MovesResponse moves =
          target.client().patient().post(CLUSTER + "/replicas", wanted, MovesResponse.class);
      format.print(target, moves, "replicas that are added or removed: " + moves.shards());
      wait.run(target);
    }
  }

  /** Spreads the shards. */
  @Command(
      name = "balance",
      description = {
        "Rebalances the shards over the nodes, for example after adding a node.",
        "Weighs shards by size, spreads replicas over zones, and evens out the leaders.",
        "Prints the number of moves."
      },
      footer = {"  vicinal cluster balance --wait"})
  static final class Balance extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();
    @Mixin private final MoveWait wait = new MoveWait();

    @Override
    public void run() {
      begin(target, format, CLUSTER + "/balance");
      wait.run(target);
    }
  }

  /** Has a node give up its shards. */
  @Command(
      name = "drain",
      description = {
        "Moves all shards off a node, and assigns no new shards to the node.",
        "Run this command before maintenance or removal. Prints the number of moves."
      },
      footer = {"  vicinal cluster drain a --wait"})
  static final class Drain extends OfNode {
    @Mixin private final AnswerFormat format = new AnswerFormat();
    @Mixin private final MoveWait wait = new MoveWait();

    @Override
    public void run() {
      begin(target, format, path(node) + "/drain");
      wait.run(target);
    }
  }

  /** Takes back a drain. */
  @Command(
      name = "undrain",
      description = {
        "Lets a drained node hold shards again. Run 'balance' to move shards to the node."
      },
      footer = {"  vicinal cluster undrain a"})
  static final class Undrain extends OfNode {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Override
    public void run() {
      NodeReference answer =
          target.client().post(path(node) + "/undrain", Map.of(), NodeReference.class);
      format.print(target, answer, "node " + node + " may have shards again");
    }
  }

  /** Keeps the replicas of a node that is stopped on purpose. */
  @Command(
      name = "maintenance",
      description = {
        "Puts a node under maintenance, so that its replicas are not replaced.",
        "The node's replicas are kept however long the node is unavailable, and the node receives"
            + " no replacement replicas. Moves that have already begun continue."
      },
      footerHeading = "%nExamples:%n",
      footer = {"  vicinal cluster maintenance a", "  vicinal cluster maintenance a --end"})
  static final class Maintenance extends OfNode {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Option(names = "--end", description = "End the node's maintenance.")
    private boolean end;

    @Override
    public void run() {
      String route = path(node) + "/maintenance";
      NodeReference answer =
          end
              ? target.client().delete(route, NodeReference.class)
              : target.client().post(route, Map.of(), NodeReference.class);
      String state = end ? " is no longer under maintenance" : " is under maintenance";
      format.print(target, answer, "node " + node + state);
    }
  }

  /** Lets a node come. */
  @Command(
      name = "add",
      description = {
        "Adds a node to the cluster.",
        "After this command, start the new node with a 'cluster.members' that lists all nodes,"
            + " including the new node. The other nodes need no new configuration. Run 'balance' to"
            + " move shards to the new node."
      },
      footer = {"  vicinal cluster add d=db4:8742"})
  static final class Add extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Parameters(paramLabel = "NAME=HOST:PORT", description = "The node's name, host and Raft port.")
    private String member;

    @Override
    public void run() {
      String[] parts = member.split("=", 2);
      if (parts.length < 2) {
        throw new ParameterException(
            target.commandLine(), "node '" + member + "'; expected NAME=HOST:PORT");
      }
      NodeReference answer =
          target.client().post(NODES, new NewNode(parts[0], parts[1]), NodeReference.class);
      format.print(target, answer, "node " + parts[0] + " may join: start it");
    }
  }

  /** Takes a node away. */
  @Command(
      name = "remove",
      description = {
        "Removes a drained node. Send this command to a different node.",
        "Then stop the removed node."
      },
      footer = {"  vicinal cluster remove a --node http://127.0.0.1:8750"})
  static final class Remove extends OfNode {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Override
    public void run() {
      NodeReference answer = target.client().delete(path(node), NodeReference.class);
      format.print(target, answer, "node " + node + " is removed: stop it");
    }
  }

  /** Moves a standalone node to the newest format version. */
  @Command(
      name = "finalize-upgrade",
      description = {
        "Moves an upgraded standalone node to the newest format version.",
        "The node cannot return to its former release afterwards. A cluster raises its version by"
            + " itself, so there the command only fails while a node is not upgraded."
      },
      footer = {"  vicinal cluster finalize-upgrade"})
  static final class FinalizeUpgrade extends NodeCommand {
    @Mixin private final AnswerFormat format = new AnswerFormat();

    @Override
    public void run() {
      VersionsResponse versions =
          target.client().post(CLUSTER + "/finalize-upgrade", Map.of(), VersionsResponse.class);
      format.print(target, versions, line(versions));
    }
  }

  private static String path(String node) {
    return NODES + "/" + NodeTarget.encode(node);
  }

  private static void begin(NodeTarget target, AnswerFormat format, String path) {
    MovesResponse moves = target.client().patient().post(path, Map.of(), MovesResponse.class);
    format.print(target, moves, "shard moves started: " + moves.shards());
  }

  static List<String> lines(ClusterResponse cluster) {
    List<String> lines = new ArrayList<>();
    lines.add(cluster.name() == null ? "standalone node" : "cluster " + cluster.name());
    cluster.nodes().forEach(node -> lines.add(line(node)));
    if (cluster.versions() != null) {
      lines.add(line(cluster.versions()));
    }
    cluster.logs().forEach(log -> lines.add(line(log)));
    if (cluster.shards() != null) {
      cluster.shards().forEach(shard -> lines.add(line(shard)));
    }
    if (cluster.splits() != null) {
      cluster.splits().forEach(split -> lines.add(line(split)));
    }
    return lines;
  }

  private static String line(MemberJson node) {
    String line =
        "node "
            + node.name()
            + "  "
            + node.address()
            + (node.zone() == null ? "" : "  zone " + node.zone())
            + (node.drained() == null ? "" : "  drained")
            + (node.maintenance() == null ? "" : "  under maintenance");
    if (node.self()) {
      return line + "  this node";
    }
    return node.heardSecondsAgo() == null
        ? line
        : line + "  heard from " + node.heardSecondsAgo() + " s ago";
  }

  private static String line(SplitRequest split) {
    return "collection '%s'  is being split into %d shards"
        .formatted(split.collection(), split.shards());
  }

  private static String line(ShardJson shard) {
    return "collection '%s', shard %d  on %s%s%s"
        .formatted(
            shard.collection(),
            shard.shard(),
            String.join(", ", shard.nodes()),
            going("to", shard.joining()),
            going("from", shard.leaving()));
  }

  private static String going(String where, @Nullable List<String> nodes) {
    return nodes == null ? "" : "  goes " + where + " " + String.join(", ", nodes);
  }

  private static String line(LogJson log) {
    return String.join(
        "  ",
        "log of " + log.name(),
        log.leader() == null ? "no leader" : "leader " + log.leader(),
        "committed " + log.committed(),
        "applied " + log.applied() + (log.failure() == null ? "" : "  failed: " + log.failure()));
  }

  private static String line(VersionsResponse versions) {
    StringBuilder line = new StringBuilder("format version " + versions.agreed() + " in use");
    versions.nodes().forEach((node, version) -> line.append("  " + node + " reads " + version));
    return line.toString();
  }
}
