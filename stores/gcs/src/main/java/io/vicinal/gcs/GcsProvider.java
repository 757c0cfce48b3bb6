package io.vicinal.gcs;

import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.StoreProvider;

/** Opens buckets of Google Cloud Storage. */
public final class GcsProvider implements StoreProvider {
  @Override
  public SegmentStore open(Access access) {
    return new GcsStore(new GcsBucket(access));
  }
}
