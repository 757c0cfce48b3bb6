package io.vicinal.embedding.jni;

import ai.djl.huggingface.tokenizers.jni.TokenizersLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Loads the native library in DJL's jar of tokenizers. DJL's own loader is not used: it downloads
 * on machines with a GPU, needs a home directory, and unpacks to one path, which a second class
 * loader cannot load.
 */
public final class TokenizersBinding {
  private static boolean loaded;

  private TokenizersBinding() {}

  /**
   * The binding, with its library loaded.
   *
   * @throws IOException if the library cannot be unpacked or loaded
   */
  public static synchronized TokenizersLibrary load() throws IOException {
    if (!loaded) {
      try {
        unpackAndLoad();
      } catch (UnsatisfiedLinkError e) {
        throw new IOException(e);
      }
      loaded = true;
    }
    return TokenizersLibrary.LIB;
  }

  private static void unpackAndLoad() throws IOException {
    String name = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    String system = name.startsWith("win") ? "win" : name.startsWith("mac") ? "osx" : name;
    String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
    List<String> files =
        system.equals("win")
            ? List.of(
                "libwinpthread-1.dll", "libgcc_s_seh-1.dll", "libstdc++-6.dll", "tokenizers.dll")
            : List.of(System.mapLibraryName("tokenizers"));
    Path directory = Files.createTempDirectory("vicinal-tokenizers");
    directory.toFile().deleteOnExit();
    for (String file : files) {
      String resource = "/native/lib/%s-%s/cpu/%s".formatted(system, processor, file);
      Path unpacked = directory.resolve(file);
      try (InputStream in = TokenizersBinding.class.getResourceAsStream(resource)) {
        if (in == null) {
          throw new NoSuchFileException(resource);
        }
        unpacked.toFile().deleteOnExit();
        Files.copy(in, unpacked);
      }
      System.load(unpacked.toAbsolutePath().toString());
      // Where a loaded file can go at once, a process that is killed leaves nothing behind.
      if (unpacked.toFile().delete() && files.size() == 1) {
        Files.delete(directory);
      }
    }
  }
}
