package io.vicinal.core.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.BackingStore;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentFiles;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.UUID;

/** A store in memory, to which an engine uploads and evicts its first segment. */
public final class StoreFixture {
  private static final JobFolder FOLDER = new JobFolder(new UUID(0, 1), new UUID(0, 2));

  private final FaultyDirectory objects = FaultyDirectory.create();
  private boolean isStoreDown;

  public FaultyDirectory objects() {
    return objects;
  }

  public void setDown(boolean isDown) {
    isStoreDown = isDown;
  }

  /** The same disk with this backing store. */
  public StorageDirectory backing(StorageDirectory disk) {
    return new Backed(disk);
  }

  public Copy upload(CollectionEngine engine) {
    Offer offer = engine.maintenance().exchange().offers().get(0);
    for (String name : offer.names()) {
      try (ReadableFile file = offer.files().open(name);
          AppendableFile object = objects.create(name)) {
        file.copyTo(object, file.length());
      }
    }
    engine.maintenance().copies().refer(offer.descriptor().uuid(), FOLDER, offer.checksum());
    return engine.maintenance().copies().list().get(0);
  }

  public void evict(CollectionEngine engine, Copy copy) {
    LocalCopies copies = engine.maintenance().copies();
    for (String file : copy.reference().evictable()) {
      copies.verify(copy, file, object(file));
      copies.evict(copy, file);
    }
    assertThat(copies.list().get(0).evicted()).contains(SegmentFiles.ROWS);
  }

  public ReadableFile object(String name) {
    return new StoredObject(name);
  }

  private final class Backed extends ForwardingDirectory {
    Backed(StorageDirectory directory) {
      super(directory);
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      return new Backed(directory.subdirectory(name));
    }

    @Override
    public BackingStore backing() {
      return new BackingStore() {
        @Override
        public ReadableFile open(String folder, String name, long length) {
          return object(name);
        }

        @Override
        public Set<String> list(String folder) {
          return Set.copyOf(objects.list());
        }

        @Override
        public void forgetClosedFiles() {}
      };
    }
  }

  private final class StoredObject implements ReadableFile {
    private final String name;

    StoredObject(String name) {
      this.name = name;
    }

    @Override
    public String location() {
      return FOLDER.key(name);
    }

    @Override
    public long length() {
      return objects.length(name);
    }

    @Override
    public void read(long position, ByteBuffer target) {
      if (isStoreDown) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the store is down");
      }
      target.put(objects.bytes(name), (int) position, target.remaining());
    }

    @Override
    public MappedRegion map(long position, long count) {
      return MappedRegion.copyOf(this, position, count);
    }

    @Override
    public void close() {}
  }
}
