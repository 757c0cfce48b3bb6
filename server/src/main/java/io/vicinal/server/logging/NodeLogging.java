package io.vicinal.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import co.elastic.logging.logback.EcsEncoder;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.NodeVersion;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Sends log lines to the standard error stream, in the configured form. */
public final class NodeLogging {
  private static final String SERVICE = "vicinal";

  /** Libraries that report their inner life as INFO. */
  private static final List<String> CHATTY =
      List.of("org.eclipse.jetty", "io.grpc", "io.netty", "org.apache");

  /** Transports, whose debug lines have the headers and bodies of requests, and so their keys. */
  private static final List<String> TRANSPORTS =
      List.of(
          "org.eclipse.jetty",
          "io.grpc",
          "io.netty",
          "org.apache.ratis.thirdparty",
          "org.apache.http",
          "software.amazon");

  /** Even their warnings can quote credentials. Their failures reach us as exceptions. */
  private static final List<String> STORE_CLIENTS =
      List.of(
          "software.amazon.awssdk",
          "org.apache.hc",
          "com.azure",
          "com.microsoft.aad",
          "reactor",
          "com.google.api",
          "com.google.auth",
          "com.google.cloud");

  private NodeLogging() {}

  /** Replaces whatever was configured before. */
  public static void configure(NodeConfiguration.Log configuration) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    JdkLogBridge.install();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName("stderr");
    appender.setTarget("System.err");
    appender.setEncoder(encoder(configuration.format(), context));
    appender.start();
    Level level = level(configuration.level());
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(appender);
    STORE_CLIENTS.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
    boolean verbose = Level.DEBUG.isGreaterOrEqual(level);
    if (!verbose) {
      appender.addFilter(new PeerFailures(System::nanoTime));
    }
    CHATTY.forEach(name -> context.getLogger(name).setLevel(verbose ? level : quiet(level)));
    if (verbose) {
      TRANSPORTS.forEach(name -> context.getLogger(name).setLevel(Level.INFO));
    }
  }

  private static Level quiet(Level level) {
    return level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN;
  }

  private static Encoder<ILoggingEvent> encoder(LogFormat format, LoggerContext context) {
    return switch (format) {
      case TEXT -> {
        TextLines layout = new TextLines();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        yield encoder;
      }
      case ECS -> {
        EcsEncoder encoder = new EcsLines();
        encoder.setContext(context);
        encoder.setServiceName(SERVICE);
        encoder.setServiceVersion(NodeVersion.current());
        encoder.setEventDataset(SERVICE);
        encoder.start();
        yield encoder;
      }
    };
  }

  private static Level level(LogLevel level) {
    return switch (level) {
      case ERROR -> Level.ERROR;
      case WARN -> Level.WARN;
      case INFO -> Level.INFO;
      case DEBUG -> Level.DEBUG;
      case TRACE -> Level.TRACE;
    };
  }
}
