package io.vicinal.simd;

import io.vicinal.core.exact.StreamingScanContract;

/** Only with these kernels does a scan compare codes; on Intel, only in the run with 128 bits. */
final class VectorStreamingScanTest extends StreamingScanContract {}
