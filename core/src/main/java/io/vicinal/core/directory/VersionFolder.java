package io.vicinal.core.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.shared.JobFolder;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the objects of one version of a shared collection. The collection's versions form an index
 * directory, {@code versions/NAME}, whose segments lie in the folders of the store's jobs.
 */
public record VersionFolder(String collection, VersionId id) {
  /** The prefix of the versions of all collections. */
  public static final String ALL = "versions/";

  private static final Pattern NAME = Pattern.compile("[\\w-]{1,128}");
  private static final Pattern KEY =
      Pattern.compile(
          ALL
              + "("
              + NAME
              + ")/(?:manifest|version)-([1-9]\\d{0,17})-("
              + VersionId.JOB
              + ")(?:\\.json|/[^/]+)");
  private static final Pattern SHARD = Pattern.compile(".*/shard-\\d+\\.json");

  /** The version of an object; empty for a key that no node writes, which is never deleted. */
  public static Optional<VersionFolder> ofKey(String key) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      return Optional.empty();
    }
    VersionId id = new VersionId(Long.parseLong(parts.group(2)), UUID.fromString(parts.group(3)));
    return Optional.of(new VersionFolder(parts.group(1), id));
  }

  /** Whether a name in a directory is that of the folder of a version's objects. */
  public static boolean isFolder(String name) {
    return ofKey(ALL + "any/" + name + "/any").isPresent();
  }

  /** Whether an object of a version is a {@link ShardVersion}. */
  public static boolean isShard(String key) {
    return SHARD.matcher(key).matches();
  }

  /** The key of a collection's directory. It refuses a name that could lead out of the prefix. */
  public static String directory(String collection) {
    if (!NAME.matcher(collection).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'%s' is not the name of a collection; expected letters, digits, '_' and '-'"
              .formatted(Printable.of(collection)));
    }
    return ALL + collection;
  }

  /** The key of a path in the manifest of a collection's version. */
  public static String resolve(String collection, String path) {
    if (path.startsWith(JobFolder.ALL)) {
      return path;
    }
    return path.isEmpty() ? directory(collection) : directory(collection) + "/" + path;
  }

  /** The key of a path in the manifest. */
  public String key(String path) {
    return resolve(collection, path);
  }

  /** The key of the manifest, without which the other objects are only a draft. */
  public String manifest() {
    return key(id.manifest());
  }

  /** The path of a shard's document. */
  public String shard(int shard) {
    return path("shard-" + shard + ".json");
  }

  /** The path of a shard's tombstones. */
  public String tombstones(int shard) {
    return path("tombstones-" + shard);
  }

  /** The path of the deletion vector of a shard's segment. */
  public String deletes(int shard, long segment) {
    return path("deletes-" + shard + "-" + segment);
  }

  /** The key of the empty object which says that a promotion has made a collection of it. */
  public String promotion(UUID promoted) {
    return key(path("promoted-" + promoted));
  }

  private String path(String file) {
    return "version-" + id.number() + "-" + id.job() + "/" + file;
  }
}
