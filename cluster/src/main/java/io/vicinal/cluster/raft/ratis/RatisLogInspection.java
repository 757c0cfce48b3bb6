package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.StoredLog;
import io.vicinal.core.io.DamagedFileException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The log of a group as it lies on the disk, read and not changed.
 *
 * @param directory where its files are
 * @param lengths how long each file is; none if there is no log
 * @param first the entry with which its files begin, 0 if there are none
 * @param last its last entry, -1 if it has none
 * @param torn files that end with a torn write, which the next opening cuts off
 * @param emptied the file with the term and the vote if it is empty, which is no fault where nobody
 *     else votes
 * @param faults what is wrong, or why it could not be read, at most one a file
 */
public record RatisLogInspection(
    Path directory,
    List<Long> lengths,
    long first,
    long last,
    List<Path> torn,
    Optional<Path> emptied,
    List<VicinalException> faults) {
  private static final Pattern GROUP = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** Copies the lists. */
  public RatisLogInspection {
    lengths = List.copyOf(lengths);
    torn = List.copyOf(torn);
    faults = List.copyOf(faults);
  }

  /**
   * Reads the log of a group.
   *
   * @param logs the directory of all logs
   */
  public static RatisLogInspection of(Path logs, UUID group) {
    return of(logs, group, bytes -> {});
  }

  /** Reads the log of a group, and tells {@code pace} the length of each header and entry. */
  static RatisLogInspection of(Path logs, UUID group, LongConsumer pace) {
    Path directory = logs.resolve(group.toString()).resolve("current");
    try {
      return read(directory, pace);
    } catch (IOException | DirectoryIteratorException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot read the log in " + directory, e);
    }
  }

  /**
   * The groups of which there is anything in the directory of all logs, none if that is not there.
   */
  public static Set<UUID> onDisk(Path logs) {
    Set<UUID> groups = new TreeSet<>();
    if (!Files.isDirectory(logs)) {
      return groups;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(logs)) {
      for (Path entry : entries) {
        group(entry.getFileName().toString()).ifPresent(groups::add);
      }
      return groups;
    } catch (IOException | DirectoryIteratorException e) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "cannot list " + logs, e);
    }
  }

  /** The group whose directory, in the directory of all logs, has that name, if it is one. */
  public static Optional<UUID> group(String name) {
    return GROUP.matcher(name).matches() ? Optional.of(UUID.fromString(name)) : Optional.empty();
  }

  /** The same without what is particular to Ratis. A forgotten vote is a fault. */
  StoredLog summary() {
    List<VicinalException> all = new ArrayList<>(faults);
    emptied.ifPresent(file ->
        all.add(new DamagedFileException(file.toString(), 0, "a term and a vote", "nothing")));
    return new StoredLog(directory.toString(), first, last, !torn.isEmpty(), all);
  }

  private static RatisLogInspection read(Path directory, LongConsumer pace) throws IOException {
    List<LogFile> files = LogFile.all(directory);
    // A log in use may grow faster than it is read, so later files are left out.
    long newest = files.isEmpty() ? -1 : files.get(files.size() - 1).first();
    List<Long> lengths = new ArrayList<>();
    List<Path> torn = new ArrayList<>();
    List<VicinalException> faults = new ArrayList<>();
    long last = -1;
    int next = 0;
    while (next < files.size() && files.get(next).first() <= newest) {
      LogFile file = files.get(next++);
      try {
        pace.accept(LogFrame.FILE_HEADER.length);
        lengths.add(Files.size(file.path()));
        requireFollows(file, last);
        boolean isLast = next == files.size();
        long end = file.last().isPresent() ? closed(file, isLast, pace) : open(file, torn, pace);
        last = Math.max(last, end);
      } catch (DamagedFileException | IOException e) {
        List<LogFile> now = e instanceof NoSuchFileException ? LogFile.all(directory) : files;
        if (now.contains(file)) {
          faults.add(fault(file.path(), e));
          last = Math.max(last, file.last().orElse(file.first()));
        } else {
          // It was closed, which renames it, or trimmed. A gap shows at the next file.
          files = now;
          next = (int) now.stream().filter(each -> each.first() < file.first()).count();
          last = Math.max(last, LogFile.first(now) - 1);
        }
      }
    }
    Path metadata = directory.resolve(LogDamage.METADATA);
    Optional<Path> emptied = Optional.empty();
    try {
      emptied = EmptiedMetadata.find(directory);
      if (!files.isEmpty() && emptied.isEmpty()) {
        LogDamage.requireTerm(metadata, true);
        lengths.add(Files.size(metadata));
      }
    } catch (DamagedFileException | IOException e) {
      faults.add(fault(metadata, e));
    }
    Path members = directory.resolve(EmptiedMetadata.MEMBERS);
    try {
      // A log with a fault is no measure.
      StoredMembers.requireIntact(members, faults.isEmpty() ? LogFile.all(directory) : List.of());
    } catch (DamagedFileException | IOException e) {
      faults.add(fault(members, e));
    }
    return new RatisLogInspection(
        directory, lengths, LogFile.first(files), last, torn, emptied, faults);
  }

  private static VicinalException fault(Path file, Exception cause) {
    return cause instanceof VicinalException known
        ? known
        : new VicinalException(
            ErrorCode.STORAGE_FAILURE, "cannot read " + file + ": " + cause.getMessage(), cause);
  }

  private static void requireFollows(LogFile file, long last) {
    if (last >= 0 && file.first() != last + 1) {
      throw new DamagedFileException(
          file.path().toString(),
          0,
          "a file that begins with entry " + (last + 1),
          "one that begins with entry " + file.first());
    }
  }

  private static long closed(LogFile file, boolean isLast, LongConsumer pace) throws IOException {
    Optional<TruncatedFile> cut = isLast ? TruncatedFile.read(file) : Optional.empty();
    if (cut.isPresent()) {
      // The next opening gives it its name.
      return cut.get().last();
    }
    LogContent content = LogContent.read(file, pace);
    content.requireWhole();
    return content.last();
  }

  private static long open(LogFile file, List<Path> torn, LongConsumer pace) throws IOException {
    OpenEnd end = OpenEnd.read(file.path(), file.first(), pace);
    if (end.torn() > 0) {
      torn.add(file.path());
    }
    return end.last();
  }
}
