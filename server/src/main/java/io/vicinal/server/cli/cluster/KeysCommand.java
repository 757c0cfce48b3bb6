package io.vicinal.server.cli.cluster;

import io.vicinal.protocol.access.CreatedKey;
import io.vicinal.protocol.access.KeyList;
import io.vicinal.protocol.access.KeyReference;
import io.vicinal.protocol.access.KeyResponse;
import io.vicinal.protocol.access.KeyRotation;
import io.vicinal.protocol.access.KeyUpdate;
import io.vicinal.protocol.access.NewKey;
import io.vicinal.protocol.json.Durations;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Says who may use a running node. */
@Command(
    name = "keys",
    description = {
      "Creates, lists, rotates and revokes the API keys of a running node.",
      "The first key must have the role admin. Once it exists, every",
      "request needs a key."
    },
    footer = {
      "  vicinal keys create operator --role admin",
      "  vicinal keys create loader --role write --collection 'books-*'",
      "  vicinal keys revoke loader"
    },
    subcommands = {
      KeysCommand.ListAll.class,
      KeysCommand.Create.class,
      KeysCommand.Rotate.class,
      KeysCommand.Update.class,
      KeysCommand.Revoke.class
    })
public final class KeysCommand extends CommandGroup {
  private static final String KEYS = "/v1/keys";

  /** A command about one key. */
  abstract static class OfKey extends NodeCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the key.")
    String name;

    String path() {
      return KEYS + "/" + NodeTarget.encode(name);
    }
  }

  static final class Lifetime {
    @Option(
        names = "--expires-in",
        paramLabel = "DURATION",
        description =
            "How long the key is valid from now, as in P90D or PT12H, or 'never' for no expiry.")
    private @Nullable String text;

    @Nullable String checked() {
      if (text != null && !text.equals(KeyUpdate.NEVER)) {
        Durations.parse("--expires-in", text);
      }
      return text;
    }
  }

  static final class RateLimit {
    @Option(
        names = "--rate-limit",
        paramLabel = "N",
        description = "Maximum requests per second on each node. With 0, there is no limit.")
    private @Nullable Integer perSecond;
  }

  /** Shows them. */
  @Command(
      name = "list",
      description = "Lists the keys, oldest first: name, role, collections, creation time, limits.",
      footer = "  vicinal keys list")
  static final class ListAll extends NodeCommand {
    @Override
    public void run() {
      target.print(
          target.client().get(KEYS, KeyList.class).keys().stream().map(ListAll::line).toList());
    }

    private static String line(KeyResponse key) {
      List<String> columns =
          new ArrayList<>(
              List.of(
                  key.name(), key.role(), String.join(",", key.collections()), key.createdAt()));
      if (key.expiresAt() != null) {
        boolean valid = Instant.parse(key.expiresAt()).isAfter(Instant.now());
        columns.add((valid ? "expires " : "expired ") + key.expiresAt());
      }
      if (key.rateLimit() != null) {
        columns.add(key.rateLimit() + " requests/s");
      }
      if (key.overlapEndsAt() != null) {
        columns.add("old secret until " + key.overlapEndsAt());
      }
      return String.join("\t", columns);
    }
  }

  /** Makes one. */
  @Command(
      name = "create",
      description = "Creates a key and prints it once.",
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal keys create operator --role admin",
        "  vicinal keys create shop --role read --collection books --collection 'films-*'",
        "  vicinal keys create guest --role read --expires-in P30D --rate-limit 100"
      })
  static final class Create extends OfKey {
    @Mixin private final Lifetime lifetime = new Lifetime();
    @Mixin private final RateLimit rate = new RateLimit();

    @Option(
        names = "--role",
        required = true,
        paramLabel = "ROLE",
        description =
            "The role: read, write or admin. The role write includes read. The role admin can also"
                + " create, drop and restore collections.")
    @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
    private String role;

    @Option(
        names = "--collection",
        paramLabel = "PATTERN",
        defaultValue = "*",
        description =
            "Collection name pattern, where '*' matches any characters; repeatable."
                + " Default: all.")
    @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
    private List<String> collections;

    @Override
    public void run() {
      NewKey wanted =
          target.usage(
              () -> new NewKey(name, role, collections, lifetime.checked(), rate.perSecond));
      target.print(target.client().post(KEYS, wanted, CreatedKey.class).key());
    }
  }

  /** Gives one a new secret. */
  @Command(
      name = "rotate",
      description = {
        "Gives a key a new secret, and prints the secret once.",
        "The old secret works until the overlap ends. The key keeps its role and rate limit, and"
            + " its lifetime starts again."
      },
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal keys rotate loader --overlap PT1H",
        "  vicinal keys rotate leaked --overlap PT0S"
      })
  static final class Rotate extends OfKey {
    @Mixin private final Lifetime lifetime = new Lifetime();

    @Option(
        names = "--overlap",
        paramLabel = "DURATION",
        description = "For how long the old secret still works. Default: ${DEFAULT-VALUE}.")
    private String overlap = KeyRotation.DEFAULT_OVERLAP;

    @Override
    public void run() {
      Duration unused = target.usage(() -> Durations.parse("--overlap", overlap));
      KeyRotation wanted = target.usage(() -> new KeyRotation(overlap, lifetime.checked()));
      target.print(target.client().post(path() + "/rotate", wanted, CreatedKey.class).key());
    }
  }

  /** Changes the limits of one. */
  @Command(
      name = "update",
      description = "Changes the expiry or the rate limit of a key. The key keeps its secret.",
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal keys update shop --rate-limit 500",
        "  vicinal keys update shop --expires-in never"
      })
  static final class Update extends OfKey {
    @Mixin private final Lifetime lifetime = new Lifetime();
    @Mixin private final RateLimit rate = new RateLimit();

    @Override
    public void run() {
      KeyUpdate wanted = target.usage(() -> new KeyUpdate(lifetime.checked(), rate.perSecond));
      KeyResponse key = target.client().post(path() + "/limits", wanted, KeyResponse.class);
      target.print(ListAll.line(key));
    }
  }

  /** Takes one away. */
  @Command(
      name = "revoke",
      description = "Revokes a key, starting with the next request.",
      footer = "  vicinal keys revoke loader")
  static final class Revoke extends OfKey {
    @Override
    public void run() {
      target.client().delete(path(), KeyReference.class);
    }
  }
}
