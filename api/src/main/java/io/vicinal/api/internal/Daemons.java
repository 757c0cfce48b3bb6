package io.vicinal.api.internal;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes threads that do not keep the JVM from ending. */
public final class Daemons {
  private Daemons() {}

  /** A thread that is not started yet. */
  public static Thread thread(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Makes threads that all have this name. */
  public static ThreadFactory named(String name) {
    return work -> thread(name, work);
  }

  /** Makes threads that have this name and a number, from 1. */
  public static ThreadFactory numbered(String name) {
    AtomicInteger number = new AtomicInteger();
    return work -> thread(name + "-" + number.incrementAndGet(), work);
  }
}
