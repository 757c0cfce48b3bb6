package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/**
 * Compares the replicas of each shard by their files. A node that is asked might answer from the
 * replica of another, and so hide that its own differs.
 */
final class ReplicaDigests {
  private ReplicaDigests() {}

  /** The number of a replica's records, and SHA-256 of them in the order of their ids. */
  private record Digest(int records, String hash) {}

  /** Whether a collection's rows are on the disks. Evicted rows need a running node. */
  static boolean covers(String collection) {
    return !collection.equals(BulkClient.COLLECTION.name());
  }

  /**
   * Requires as many replicas of each shard as there should be, all with the same records.
   *
   * @param members that have flushed everything, and do not run
   * @param records how many the collections had, all together
   * @return how many replicas were compared
   */
  static int requireEqual(List<Member> members, long records) {
    Map<String, Map<Member, Digest>> shards = new TreeMap<>();
    for (Member member : members) {
      StorageDirectory data =
          member.encryption().inspect(FileSystemDirectory.open(member.data())).files();
      for (CatalogEntry entry : Catalog.inspect(data).entries()) {
        for (int shard = 0; shard < entry.spec().shards(); shard++) {
          if (covers(entry.spec().name()) && entry.isOn(member.toString(), shard)) {
            StorageDirectory files =
                data.subdirectory(entry.directory()).subdirectory("shard-" + shard);
            shards
                .computeIfAbsent(
                    entry.spec().name() + ", shard " + shard, name -> new LinkedHashMap<>())
                .put(member, digest(files, entry.schemas()));
          }
        }
      }
    }
    long found = 0;
    for (Map.Entry<String, Map<Member, Digest>> shard : shards.entrySet()) {
      Collection<Digest> digests = shard.getValue().values();
      Digest first = digests.iterator().next();
      assertThat(digests).as("replicas of " + shard).hasSize(Member.REPLICAS).containsOnly(first);
      found += first.records();
    }
    assertThat(found).as("records in the files of " + shards).isEqualTo(records);
    return shards.size() * Member.REPLICAS;
  }

  private static Digest digest(StorageDirectory files, SchemaHistory schemas) {
    List<VectorRecord> records = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(files, schemas, EngineOptions.singleThreaded(), allocator);
        RecordCursor cursor = engine.reader().scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    records.sort(Comparator.comparing(VectorRecord::id));
    try {
      // Their vectors are so short that the text has every component.
      byte[] text = records.toString().getBytes(StandardCharsets.UTF_8);
      return new Digest(
          records.size(),
          HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
