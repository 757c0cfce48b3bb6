package io.vicinal.examples.edge;

import com.sun.net.httpserver.HttpServer;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.IndexDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Locale;

/** Serves an index directory to the programs of its device. One thread bounds the memory. */
public final class EdgeServer {
  private EdgeServer() {}

  /** Takes a directory and a port, where 0 is any free one. Prints a line when it is ready. */
  public static void main(String[] arguments) {
    if (arguments.length != 2 || !isPort(arguments[1])) {
      System.err.println("usage: serve DIRECTORY PORT");
      System.exit(2);
    }
    try {
      IndexDirectory index = IndexDirectory.open(Path.of(arguments[0]));
      HttpServer server = listen(index, Integer.parseInt(arguments[1]));
      System.out.printf(
          Locale.ROOT,
          "%d records of version %d at http://localhost:%d/search%n",
          index.count(),
          index.version(),
          server.getAddress().getPort());
    } catch (VicinalException e) {
      System.err.println("serve: " + e.getMessage());
      System.exit(1);
    }
  }

  private static boolean isPort(String text) {
    return text.matches("\\d{1,5}") && Integer.parseInt(text) <= 65_535;
  }

  private static HttpServer listen(IndexDirectory index, int port) {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
      server.createContext("/search", new SearchHandler(index));
      server.start();
      return server;
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.ADDRESS_IN_USE, "port " + port + ": " + e.getMessage() + "; choose another", e);
    }
  }
}
