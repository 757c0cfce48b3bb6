package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change over REST: {@code {"upsert": {"id": 1, …}}}, {@code {"patch": {"id": 1, "attributes":
 * {"year": null}}}}, the same with {@code "merge"}, or {@code {"delete": 1}}, perhaps with a
 * condition. {@code {"replace": {"document": "m-7", "chunks": […]}}} has none.
 *
 * @param upsert a record as {@link RecordCodec} reads it
 * @param patch the id, and fields that change; null removes one
 * @param merge as a patch, but it inserts a record that is absent
 * @param delete an id
 * @param replace a document and its new chunks
 * @param ifAbsent true: only if there is no record of that id
 * @param ifVersion only if the present record has this version
 * @param version of a delete, or of a replacement without chunks; see {@link
 *     Mutation.Delete#version}
 */
public record ChangeJson(
    @Nullable JsonNode upsert,
    @Nullable JsonNode patch,
    @Nullable JsonNode merge,
    @Nullable JsonNode delete,
    @Nullable ReplaceRequest replace,
    @Nullable Boolean ifAbsent,
    @Nullable JsonNode ifVersion,
    @Nullable JsonNode version) {

  /**
   * The change, read.
   *
   * @param place names it in messages, as in {@code "changes[3]"}
   */
  Mutation decode(RecordCodec codec, CollectionSchema schema, String place) {
    if (Stream.of(upsert, patch, merge, delete, replace).filter(Objects::nonNull).count() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          place + ": expected one of the keys upsert, patch, merge, delete, replace");
    }
    if (version != null && delete == null && replace == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          place
              + " has the key 'version'; expected it only beside 'delete':"
              + " a record has its version among its attributes");
    }
    Condition condition = condition(schema, place);
    OptionalLong at =
        version == null
            ? OptionalLong.empty()
            : OptionalLong.of(version(version, schema, place + ", key 'version'"));
    if (replace != null) {
      if (!condition.equals(Condition.NONE)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            place + " replaces a document under a condition; use a version field instead");
      }
      return replace.decode(codec, schema, at, place);
    }
    if (upsert != null) {
      return new Mutation.Upsert(codec.decode(upsert, place), condition);
    }
    if (patch != null) {
      return codec.decodePatch(patch, condition, place);
    }
    if (merge != null) {
      Mutation.Patch fields = codec.decodePatch(merge, condition, place);
      return new Mutation.Merge(fields.changes(), fields.removed(), condition);
    }
    return new Mutation.Delete(codec.decodeId(Objects.requireNonNull(delete)), condition, at);
  }

  private Condition condition(CollectionSchema schema, String place) {
    boolean absent = ifAbsent != null && ifAbsent;
    if (ifVersion == null) {
      return absent ? Condition.ABSENT : Condition.NONE;
    }
    if (absent) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          place + " has ifAbsent and ifVersion; expected at most one of them");
    }
    return Condition.version(version(ifVersion, schema, place + ", key 'ifVersion'"));
  }

  private static long version(JsonNode value, CollectionSchema schema, String key) {
    boolean isTime =
        schema
            .versionField()
            .filter(name -> schema.attribute(name).type() == ScalarType.TIMESTAMP)
            .isPresent();

    return isTime
        ? Timestamps.micros((Instant) ValueJson.decode(ScalarType.TIMESTAMP, value, key))
        : (Long) ValueJson.decode(ScalarType.INT64, value, key);
  }
}
