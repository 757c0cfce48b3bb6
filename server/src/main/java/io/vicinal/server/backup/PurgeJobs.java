package io.vicinal.server.backup;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.job.Purges;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ShelvedBackup;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.PurgeDocument.StoredBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Starts purges as jobs, and adds backups, and dropped and staged collections, to what they leave.
 * Thread safe.
 */
public record PurgeJobs(ClusterAdmin admin, List<ConfiguredStore> stores) {

  /** Starts a job whose result is a {@link PurgeDocument}. */
  public Job start(String collection) {
    admin.purges().requireShards(collection);
    return admin
        .jobs()
        .local()
        .submit(JobKind.PURGE, collection, "", job -> purge(collection, job));
  }

  private PurgeDocument purge(String collection, Job job) {
    List<String> columns = firstColumns(admin.purges().schemas(collection));
    Purges.Remains remains = admin.purges().purge(collection, job.progress());
    Set<String> present = admin.purges().collectionNames();
    Predicate<String> isOfNoOther = name -> name.equals(collection) || !present.contains(name);
    // Like backups: it may have been renamed since it replaced one of them.
    List<DroppedCollection> dropped =
        admin
            .dropped()
            .matching(entry ->
                isOfNoOther.test(entry.dropped().orElseThrow().name())
                    || firstColumns(entry.schemas()).equals(columns));
    List<StoredBackup> own = new ArrayList<>();
    List<StoredBackup> orphaned = new ArrayList<>();
    List<StoredBackup> similar = new ArrayList<>();
    List<StoredBackup> unfinished = new ArrayList<>();
    for (ConfiguredStore store : stores) {
      // These first, so that one which is completed meanwhile is among the others.
      read(store, collection, backups -> unfinished(backups, collection, isOfNoOther))
          .forEach(name -> unfinished.add(new StoredBackup(store.name(), name)));
      for (ShelvedBackup each : read(store, collection, BackupStore::list)) {
        StoredBackup backup = new StoredBackup(store.name(), each.address().toString());
        if (each.address().collection().equals(collection)) {
          own.add(backup);
        } else if (!present.contains(each.address().collection())) {
          orphaned.add(backup);
        } else if (mayHaveBegunWith(columns, each)) {
          similar.add(backup);
        }
      }
    }
    return new PurgeDocument(
        collection,
        remains.snapshots(),
        own,
        orphaned,
        similar,
        unfinished,
        dropped.stream().map(DroppedCollectionJson::of).toList(),
        present.stream()
            .filter(name ->
                StagedName.parse(name).map(StagedName::collection).filter(isOfNoOther).isPresent())
            .sorted()
            .toList(),
        remains.absentNodes(),
        remains.stagedBatches());
  }

  private static List<String> unfinished(
      BackupStore backups, String collection, Predicate<String> names) {
    return Stream.concat(
            backups.clusters().unfinished().stream().map(name -> collection + "@" + name),
            backups.unfinished(names).stream())
        .toList();
  }

  /** A backup has no identity of its collection. Its first columns outlast every rename. */
  private static boolean mayHaveBegunWith(List<String> columns, ShelvedBackup backup) {
    return backup.readable().map(each -> firstColumns(each.schemas()).equals(columns)).orElse(true);
  }

  private static List<String> firstColumns(SchemaHistory schemas) {
    return schemas.version(0).schema().layout().order();
  }

  /** A result without the backups of a store would say that there are none. */
  private static <T> T read(
      ConfiguredStore store, String collection, Function<BackupStore, T> listing) {
    try {
      return listing.apply(store.backups());
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot list store '%s' after the purge of '%s'; repeat the purge once it can be read: %s"
              .formatted(store.name(), collection, e.getMessage()),
          e);
    }
  }
}
