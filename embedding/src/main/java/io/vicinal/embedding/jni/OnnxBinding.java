package io.vicinal.embedding.jni;

import ai.onnxruntime.OrtEnvironment;
import java.io.IOException;
import java.security.AccessController;
import java.security.PrivilegedAction;

/** Starts ONNX Runtime, which lives as long as its process. */
public final class OnnxBinding {
  private OnnxBinding() {}

  /**
   * The one environment. Its shutdown hook is a thread, which keeps the context class loader and
   * the calling classes of the thread that creates it. Both are hidden here, as they may be a
   * job's.
   *
   * @throws IOException if the native library cannot be loaded
   */
  @SuppressWarnings("removal") // Up to Java 23, nothing else hides the calling classes.
  public static OrtEnvironment environment() throws IOException {
    Thread thread = Thread.currentThread();
    ClassLoader context = thread.getContextClassLoader();
    thread.setContextClassLoader(OnnxBinding.class.getClassLoader());
    try {
      PrivilegedAction<OrtEnvironment> start = OrtEnvironment::getEnvironment;
      return AccessController.doPrivileged(start);
    } catch (LinkageError e) {
      throw new IOException(e);
    } finally {
      thread.setContextClassLoader(context);
    }
  }
}
