/** Tests of the sink of Flink CDC's pipelines. */
@NullMarked
package io.vicinal.flink.cdc;

import org.jspecify.annotations.NullMarked;
