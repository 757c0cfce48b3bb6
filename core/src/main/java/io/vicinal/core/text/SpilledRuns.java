package io.vicinal.core.text;

import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.ScratchFile;
import io.vicinal.core.io.ChecksummedInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the runs of an {@link Inverter} in scratch files until it is closed. For one thread. */
final class SpilledRuns implements AutoCloseable {
  private final IndexOutput output;
  private final List<ScratchFile> files = new ArrayList<>();
  private final List<ChecksummedInput> readings = new ArrayList<>();

  SpilledRuns(IndexOutput output) {
    this.output = output;
  }

  void add(List<TokenList> run) {
    ScratchFile file = output.scratch("terms-" + files.size());
    files.add(file);
    run.forEach(list -> list.writeTo(file.output()));
    file.finish();
  }

  /** The runs in their order. Each is verified when its last term has been read. */
  List<TermSource> open() {
    files.forEach(file -> readings.add(file.open()));
    return readings.stream().map(reading -> TokenList.source(() -> next(reading))).toList();
  }

  private static @Nullable TokenList next(ChecksummedInput reading) {
    if (reading.remaining() > 0) {
      return TokenList.read(reading);
    }
    reading.finish();
    return null;
  }

  @Override
  public void close() {
    readings.forEach(ChecksummedInput::close);
    files.forEach(ScratchFile::close);
  }
}
