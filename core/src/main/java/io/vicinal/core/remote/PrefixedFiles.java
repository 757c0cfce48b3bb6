package io.vicinal.core.remote;

import java.util.Map;

/**
 * Shows the files below one folder of other files.
 *
 * @param folder not empty, and without a slash at its end
 */
record PrefixedFiles(RemoteFiles all, String folder) implements RemoteFiles {
  @Override
  public String location(String path) {
    return all.location(full(path));
  }

  @Override
  public Map<String, Long> list(String below) {
    return all.list(full(below));
  }

  @Override
  public void read(String path, long position, byte[] into) {
    all.read(full(path), position, into);
  }

  private String full(String path) {
    return path.isEmpty() ? folder : folder + "/" + path;
  }
}
