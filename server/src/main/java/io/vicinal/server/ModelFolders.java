package io.vicinal.server;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.SystemFiles;
import io.vicinal.server.config.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists the models in a directory that a setting names. */
final class ModelFolders {

  private ModelFolders() {}

  /** The absolute paths of their folders, in the order of their names. */
  static List<Path> in(Path directory, Option<?> setting) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(each -> Files.isDirectory(each) && !SystemFiles.matches(each))
          .sorted()
          .map(Path::toAbsolutePath)
          .toList();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s: cannot list %s; expected a directory with the folders of models"
              .formatted(setting.key(), directory),
          e);
    }
  }
}
