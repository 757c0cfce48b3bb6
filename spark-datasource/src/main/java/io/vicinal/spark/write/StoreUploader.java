package io.vicinal.spark.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Uploads segments to the store of shared collections, for a task. */
public record StoreUploader(HadoopDirectory root) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Present if the options ask for uploads. On the driver. */
  static Optional<StoreUploader> of(CaseInsensitiveStringMap options) {
    if (!TableOption.SHARED_UPLOADS.isTrue(options)) {
      return Optional.empty();
    }
    String location =
        TableOption.SHARED_LOCATION
            .find(options)
            .filter(text -> !text.isBlank())
            .orElseThrow(() -> wrongLocation("is missing"));
    return Optional.of(
        new StoreUploader(HadoopDirectory.at(location, options.asCaseSensitiveMap())));
  }

  private static VicinalException wrongLocation(String fault) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("The option '%s' is true, but '%s' %s. It must name the nodes' shared.location as Hadoop"
                + " spells it, as in s3a://bucket/prefix")
            .formatted(TableOption.SHARED_UPLOADS.key(), TableOption.SHARED_LOCATION.key(), fault));
  }

  /** Fails unless nodes own this location, because nobody would delete the files in any other. */
  void requireOwner() {
    if (!root.exists(StoreOwner.KEY)) {
      throw wrongLocation("is " + root + ", which has no " + StoreOwner.KEY);
    }
  }

  /**
   * Uploads the files of a segment, and reads them back. The store will have their only copy, and
   * the nodes read little of it.
   */
  void upload(Path segment, String folder) {
    HadoopDirectory target = root.below(JobFolder.ofPath(folder).orElseThrow().path());
    StorageDirectory files = FileSystemDirectory.open(segment);
    for (String name : files.list()) {
      target.upload(segment.resolve(name), name);
      FileChecksum sent = FileChecksum.of(files, name);
      FileChecksum stored = target.checksum(name);
      if (!stored.equals(sent)) {
        throw new DamagedFileException(target.location(name), 0, "" + sent, "" + stored);
      }
    }
  }
}
