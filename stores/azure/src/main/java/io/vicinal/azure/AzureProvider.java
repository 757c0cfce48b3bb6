package io.vicinal.azure;

import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.StoreProvider;

/** Opens containers of Azure Blob Storage. */
public final class AzureProvider implements StoreProvider {
  @Override
  public SegmentStore open(Access access) {
    return new AzureStore(new AzureContainer(access));
  }
}
