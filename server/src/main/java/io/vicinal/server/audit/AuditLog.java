package io.vicinal.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.Options;
import io.vicinal.server.logging.Redaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes administration, deletes by filter, refusals of known keys and anonymous refusals to files
 * of their own, each with its own room: no kind pushes out another. Thread safe.
 *
 * <p>A line that cannot be written goes to the node's log, and the request goes on: a full disk
 * must not keep an operator from revoking a key or dropping a collection.
 */
public final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

  /** Three logs divide the configured size. That of deletions is as large, and comes on top. */
  private static final int SHARES = 3;

  /** Clients choose most texts, and not the length of a line. */
  private static final int LONGEST_TEXT = 300;

  /** What is logged of body and query. A new key stays out until it is known to hold no secret. */
  private static final List<String> PARAMETERS =
      List.of(
          "name",
          "collection",
          "collections",
          "snapshot",
          "staged",
          "alias",
          "role",
          "expiresIn",
          "rateLimit",
          "overlap",
          "shard",
          "shards",
          "replicas",
          "from",
          "to",
          "address",
          "location",
          "replace",
          "keys",
          "store",
          "writer",
          "prefix",
          "wait");

  private enum Trail {
    ADMINISTRATION,
    DELETIONS,
    REFUSALS,
    ANONYMOUS
  }

  private final Map<Trail, RollingFile> files;
  private final Clock clock;
  private final Runnable onFailure;
  private final RefusalWindow window = new RefusalWindow();

  private AuditLog(Map<Trail, RollingFile> files, Clock clock, Runnable onFailure) {
    this.files = files;
    this.clock = clock;
    this.onFailure = onFailure;
  }

  /** A log that writes nothing. */
  public static AuditLog none() {
    return new AuditLog(Map.of(), Clock.systemUTC(), () -> {});
  }

  /**
   * A log in a directory, which is created if need be.
   *
   * @param onFailure runs for each line that cannot be written
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is not writable
   */
  public static AuditLog open(Path directory, long maxBytes, Clock clock, Runnable onFailure) {
    try {
      Files.delete(
          Files.createTempFile(
              Files.isDirectory(directory) ? directory : Files.createDirectories(directory),
              ".probe",
              ""));
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s: cannot write to %s (%s); expected a writable directory"
              .formatted(Options.AUDIT_DIRECTORY.key(), directory, e),
          e);
    }
    Map<Trail, RollingFile> files = new EnumMap<>(Trail.class);
    for (Trail trail : Trail.values()) {
      String name = trail.name().toLowerCase(Locale.ROOT);
      files.put(trail, new RollingFile(directory, name, maxBytes / SHARES));
    }
    return new AuditLog(files, clock, onFailure);
  }

  /**
   * Logs a step of an administrative request.
   *
   * @param outcome {@code started}, {@code ok} or an error's code
   * @param body as far as it has been read
   */
  public void administered(
      ClientRequest request, @Nullable String key, String outcome, Supplier<JsonNode> body) {
    if (files.isEmpty()) {
      return;
    }
    ObjectNode line = line(outcome, key, request.client().get(), request.action());
    line.put("requestId", text(request.id())).set("parameters", parameters(body.get(), request));
    write(Trail.ADMINISTRATION, line);
  }

  /**
   * Logs a step of a delete by filter. The filter stays out, since it may name what is erased.
   *
   * @param outcome as in {@link #administered}
   * @param count of the deleted records, once that is known
   */
  public void deleted(
      ClientRequest request,
      @Nullable String key,
      String outcome,
      String collection,
      OptionalLong count) {
    if (files.isEmpty()) {
      return;
    }
    ObjectNode line = line(outcome, key, request.client().get(), request.action());
    line.put("requestId", text(request.id()))
        .putObject("parameters")
        .put("collection", text(collection));
    count.ifPresent(records -> line.put("count", records));
    write(Trail.DELETIONS, line);
  }

  /** Logs that the admin key file has other keys now. */
  public void adminKeysChanged() {
    write(Trail.ADMINISTRATION, line("ok", null, null, "RELOAD admin-key-file"));
  }

  /** Logs a refusal, or counts it for {@link #summarize}. */
  public void refused(ClientRequest request, @Nullable String key, Refusal reason, String message) {
    if (files.isEmpty()) {
      return;
    }
    String client = request.client().get();
    if (window.admits(new RefusalWindow.Cause(key, reason), client, text(request.action()))) {
      ObjectNode line = line(reason.label(), key, client, request.action());
      line.put("requestId", text(request.id())).put("message", text(message)).put("count", 1);
      write(trailOf(key), line);
    }
  }

  /** Logs how many refusals got no line since the last call. */
  public void summarize() {
    window.drain().forEach(this::summarize);
  }

  private void summarize(RefusalWindow.Cause cause, Map<RefusalWindow.Source, Long> counts) {
    counts.forEach((source, count) -> {
      ObjectNode line = line(cause.reason().label(), cause.key(), source.client(), source.action());
      write(trailOf(cause.key()), line.put("count", count));
    });
  }

  private static Trail trailOf(@Nullable String key) {
    return key == null ? Trail.ANONYMOUS : Trail.REFUSALS;
  }

  private ObjectNode line(
      String outcome, @Nullable String key, @Nullable String client, @Nullable String action) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("time", clock.instant().toString())
        .put("key", key)
        .put("client", client)
        .put("action", action == null ? null : text(action))
        .put("outcome", outcome);
  }

  private static ObjectNode parameters(JsonNode body, ClientRequest request) {
    ObjectNode kept = JsonNodeFactory.instance.objectNode();
    for (String name : PARAMETERS) {
      // A definition is logged by its name.
      JsonNode value = body.path(name).isObject() ? body.path(name).path("name") : body.path(name);
      if (value.isArray()) {
        List<String> elements = new ArrayList<>();
        value.forEach(each -> elements.add(each.asText()));
        kept.put(name, text(Redaction.of(String.join(",", elements), request.authorization())));
      } else if (value.isValueNode() && !value.isNull()) {
        // A location with credentials is refused, but only after it was logged.
        boolean isRefused = name.equals("location") && LakeLocation.parse(value.asText()).isEmpty();
        String given = isRefused ? Redaction.ofUri(value.asText()) : value.asText();
        kept.put(name, text(Redaction.of(given, request.authorization())));
      }
    }
    return kept;
  }

  private static String text(String given) {
    String text = Redaction.of(given);
    return text.codePointCount(0, text.length()) <= LONGEST_TEXT
        ? text
        : text.substring(0, text.offsetByCodePoints(0, LONGEST_TEXT)) + "...";
  }

  private void write(Trail trail, ObjectNode line) {
    RollingFile file = files.get(trail);
    if (file == null) {
      return;
    }
    try {
      file.append(line.toString());
    } catch (IOException e) {
      onFailure.run();
      LOG.error("the audit log cannot be written ({}), and lacks {}", e.toString(), line);
    }
  }
}
