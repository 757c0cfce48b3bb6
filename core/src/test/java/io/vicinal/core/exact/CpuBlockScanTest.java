package io.vicinal.core.exact;

import io.vicinal.api.Metric;

final class CpuBlockScanTest extends BlockScanContract {
  @Override
  protected BlockScan scan(Metric metric, int dimension, int k) {
    return new StreamingScan(metric, dimension, k, null);
  }
}
