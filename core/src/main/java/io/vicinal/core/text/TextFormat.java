package io.vicinal.core.text;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores a {@link TextIndex} in two files. Rows are inverted in runs of bounded size, which wait in
 * scratch files. A merge takes the postings of its parts, and analyzes nothing.
 */
public final class TextFormat implements IndexFormat<TextColumn, TextIndex> {
  static final String TERMS = "terms";
  static final String POSITIONS = "positions";

  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final String ANALYZER = "analyzer";
  private static final String REVISION = "revision";

  private final long runBytes;

  /** One whose runs take about so much heap. */
  public TextFormat(long runBytes) {
    this.runBytes = runBytes;
  }

  @Override
  public String name() {
    return "bm25";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of(TERMS, POSITIONS);
  }

  /** The analysis of an index; empty if this release would give its rows other terms. */
  public static Optional<TextAnalysis> analysis(StoredJson metadata) {
    return TextAnalysis.find(metadata.text(ANALYZER))
        .filter(each -> metadata.integer(REVISION) == Tokens.REVISION);
  }

  @Override
  public TextIndex write(TextColumn column, BuildOptions options, IndexOutput output) {
    int[] lengths = new int[column.count()];
    Inverter inverter = new Inverter(column.analysis());
    try (SpilledRuns runs = new SpilledRuns(output)) {
      column
          .strings()
          .forEach(
              0,
              (row, text) -> {
                options.beforeRow().run();
                lengths[row] = inverter.add(row, text);
                if (inverter.bytes() >= runBytes) {
                  runs.add(inverter.drain());
                }
                return true;
              });
      List<TermSource> sources = new ArrayList<>(runs.open());
      sources.add(inverter.drainAsSource());
      return write(new TextWriter.Content(0, lengths, sources), column, options, output);
    }
  }

  /** The parts have the analysis of the column. */
  @Override
  public TextIndex merge(
      List<IndexPart<TextIndex>> parts,
      TextColumn column,
      BuildOptions options,
      IndexOutput output) {
    return write(Renumbering.merge(parts, 0), column, options, output);
  }

  private TextIndex write(
      TextWriter.Content content, TextColumn column, BuildOptions options, IndexOutput output) {
    writeFile(
        output,
        TERMS,
        FileKind.TERMS,
        terms ->
            writeFile(
                output,
                POSITIONS,
                FileKind.POSITIONS,
                positions ->
                    new TextWriter(terms, positions, content, options.beforeRow()).write()));
    output.metadata(
        JsonNodeFactory.instance
            .objectNode()
            .put(ANALYZER, column.analysis().label())
            .put(REVISION, Tokens.REVISION));
    return open(column, output.written());
  }

  private static void writeFile(
      IndexOutput output, String extension, FileKind kind, Consumer<ByteOutput> content) {
    output.write(
        extension,
        (directory, name, owner) -> {
          FileHeader header = new FileHeader(kind, VERSIONS.newest(), owner);
          try (ChecksummedOutput file = ChecksummedOutput.createFramed(directory, name, header)) {
            content.accept(new ByteOutput(file.position(), file::write));
            file.finish();
          }
        });
  }

  @Override
  public TextIndex open(TextColumn column, IndexInput input) {
    ByteInput.Region terms = content(input, TERMS, FileKind.TERMS);
    long least = TextIndex.HEAD_BYTES + (Integer.BYTES + 1L) * column.count() + Long.BYTES;
    String location = input.file(TERMS).location();
    if (terms.length() < least || terms.end() % Long.BYTES != 0) {
      throw new DamagedFileException(
          location,
          terms.start(),
          "whole longs of " + least + " bytes or more",
          "" + terms.length());
    }
    ByteInput.Region positions = content(input, POSITIONS, FileKind.POSITIONS);
    TextIndex inPlace =
        new TextIndex(
            terms.in(input.file(TERMS).inPlace()),
            positions.in(input.file(POSITIONS).inPlace()),
            0);
    TextIndex index = new TextIndex(terms, positions, 0, inPlace);
    if (index.endRow() != column.count()) {
      throw new DamagedFileException(
          location, terms.start(), column.count() + " rows", index.endRow() + " rows");
    }
    return index;
  }

  private static ByteInput.Region content(IndexInput input, String extension, FileKind kind) {
    BlockFile file = input.file(extension);
    ChecksummedInput frame = ChecksummedInput.open(file, kind, VERSIONS);
    frame.header().requireOwner(frame.location(), input.owner());
    return new ByteInput.Region(
        file.cached(), frame.position(), frame.position() + frame.remaining());
  }

  @Override
  public List<IndexFault> verify(TextColumn column, IndexInput input, VerifyOptions options) {
    return new TextVerification(open(column, input), column, options.sample())
        .fault().map(fault -> new IndexFault(input.name(TERMS), fault)).stream().toList();
  }
}
