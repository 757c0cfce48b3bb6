package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Decides which replacements of documents a collection takes, and which version they have. */
public final class ReplaceRules {
  private ReplaceRules() {}

  /** See {@link Mutation#check}. */
  public static void check(CollectionSchema schema, Mutation.Replace replace) {
    DocumentKey.of(schema);
    schema.checkId(replace.id());
    if (replace.version().isPresent()) {
      checkRemoval(schema, replace);
    }
    checkInherited(schema, replace.id(), replace.inherited());
    Set<RecordId> seen = new HashSet<>();
    for (VectorRecord chunk : replace.chunks()) {
      schema.check(chunk);
      if (!DocumentKey.first(chunk.id()).equals(replace.id())) {
        throw refusal(replace, "record " + chunk.id() + " is of another; expected its own chunks");
      }
      if (!seen.add(chunk.id())) {
        throw refusal(replace, "chunk " + chunk.id() + " occurs twice; expected each number once");
      }
      if (!version(schema, chunk).equals(version(schema, replace))) {
        throw refusal(
            replace,
            "chunk %s differs from the first in '%s'; expected one version for all"
                .formatted(chunk.id(), schema.versionField().orElseThrow()));
      }
    }
  }

  /** Refuses inherited columns that the collection lacks. */
  public static void checkInherited(CollectionSchema schema, RecordId id, Set<String> inherited) {
    for (String name : inherited) {
      if (!schema.layout().order().contains(name)) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            "Cannot replace the document of %s: it inherits '%s'; expected a column"
                .formatted(id, Printable.of(name)));
      }
    }
  }

  /** Whether a replacement that inherits these columns can do without present chunks. */
  public static boolean inserts(CollectionSchema schema, Set<String> inherited) {
    return schema.columns().stream()
        .filter(column -> inherited.contains(column.name()))
        .allMatch(column -> column.nullable() || column.name().equals(number(schema)));
  }

  /** Whether a replacement leaves the version as it is, and so is never outdated. */
  public static boolean inheritsVersion(CollectionSchema schema, Set<String> inherited) {
    return schema.versionField().filter(inherited::contains).isPresent();
  }

  /**
   * The version at which a chunk counts as deleted, if a change of its document removes it. A
   * replacement lets plain writes add chunks of its own version, and a removal does not.
   *
   * @param newChunks how many chunks the change brings; a removal brings none
   */
  public static OptionalLong tombstoneOfRemovedChunk(OptionalLong version, int newChunks) {
    if (newChunks == 0) {
      return version;
    }
    return version.stream().filter(at -> at > Long.MIN_VALUE).map(at -> at - 1).findFirst();
  }

  /**
   * Whether a replacement is a patch, which changes each present chunk and leaves it its vector.
   */
  public static boolean isPatch(CollectionSchema schema, Set<String> inherited) {
    return keepsNumbers(schema, inherited)
        && schema.vectorFields().stream().anyMatch(field -> inherited.contains(field.name()));
  }

  /** Those of the columns that its writer does not know which a replacement inherits as well. */
  public static Set<String> inheritedAmong(
      Set<String> unknown, CollectionSchema schema, Set<String> inherited) {
    if (isPatch(schema, inherited)) {
      return unknown;
    }
    if (inherited.isEmpty() || keepsNumbers(schema, inherited)) {
      return Set.of();
    }
    Set<String> kept = new HashSet<>(unknown);
    kept.removeIf(name -> isOfText(schema, name));
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (unknown.contains(source.field())
          && (inherited.contains(source.column()) || kept.contains(source.column()))) {
        kept.add(source.field());
      }
    }
    return Collections.unmodifiableSet(kept);
  }

  /** Whether a column may be computed from a chunk's text, so that no new text can inherit it. */
  private static boolean isOfText(CollectionSchema schema, String column) {
    return column.equals(ChunkDigest.COLUMN) || schema.findAttribute(column).isEmpty();
  }

  /** Whether a replacement adds no chunk to those that are present. */
  public static boolean keepsNumbers(CollectionSchema schema, Set<String> inherited) {
    return inherited.contains(number(schema));
  }

  private static String number(CollectionSchema schema) {
    List<String> key = schema.key().names();
    return key.get(key.size() - 1);
  }

  private static void checkRemoval(CollectionSchema schema, Mutation.Replace replace) {
    long version = replace.version().orElseThrow();
    if (!replace.chunks().isEmpty() || schema.versionField().isEmpty()) {
      throw refusal(
          replace,
          "it has the version %d; expected one only without chunks, and with a version field"
              .formatted(version));
    }
    TombstoneRules.checkRange(schema, replace.id(), version);
  }

  /** The version of its chunks, or else of the removal. */
  public static OptionalLong version(CollectionSchema schema, Mutation.Replace replace) {
    return replace.chunks().isEmpty()
        ? replace.version()
        : version(schema, replace.chunks().get(0));
  }

  /** The version of a record. */
  public static OptionalLong version(CollectionSchema schema, VectorRecord record) {
    return TombstoneRules.version(schema.versionField().map(record.attributes()::get).orElse(null));
  }

  private static VicinalException refusal(Mutation.Replace replace, String why) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD, "Cannot replace the document of " + replace.id() + ": " + why);
  }
}
