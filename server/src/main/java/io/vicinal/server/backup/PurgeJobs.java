package io.vicinal.server.backup;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.job.Purges;
import io.vicinal.core.backup.ShelvedBackup;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.PurgeDocument.StoredBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Starts purges as jobs, and adds the backups to what they leave. Thread safe. */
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
    Purges.Remains remains = admin.purges().purge(collection, job.progress());
    Set<String> present = admin.purges().collectionNames();
    List<StoredBackup> own = new ArrayList<>();
    List<StoredBackup> orphaned = new ArrayList<>();
    for (ConfiguredStore store : stores) {
      for (ShelvedBackup each : list(store, collection)) {
        StoredBackup backup = new StoredBackup(store.name(), each.address().toString());
        if (each.address().collection().equals(collection)) {
          own.add(backup);
        } else if (!present.contains(each.address().collection())) {
          orphaned.add(backup);
        }
      }
    }
    return new PurgeDocument(
        collection,
        remains.snapshots(),
        own,
        orphaned,
        remains.absentNodes(),
        remains.stagedBatches());
  }

  /** A result without the backups of a store would say that there are none. */
  private static List<ShelvedBackup> list(ConfiguredStore store, String collection) {
    try {
      return store.backups().list();
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot list store '%s' after the purge of '%s'; repeat the purge once it can be read: %s"
              .formatted(store.name(), collection, e.getMessage()),
          e);
    }
  }
}
