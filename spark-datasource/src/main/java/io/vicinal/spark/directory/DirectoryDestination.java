package io.vicinal.spark.directory;

import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.job.SegmentJob;
import java.util.function.Consumer;

/**
 * Takes the segments of a job into its folder.
 *
 * @param publication makes the next version of them
 */
record DirectoryDestination(
    HadoopDirectory files,
    DirectoryCommit job,
    SegmentKeeper keeper,
    DirectoryLayout layout,
    Consumer<SegmentJob.Built<ShippedSegment>> publication)
    implements SegmentJob.Destination<ShippedSegment> {

  @Override
  public SegmentSizes sizes() {
    return layout.sizes();
  }

  @Override
  public void commit(SegmentJob.Built<ShippedSegment> built) {
    publication.accept(built);
    layout.warnIfOutgrown(files, built.segments().stream().mapToLong(ShippedSegment::bytes).sum());
  }

  @Override
  public void abort() {
    job.abort();
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
