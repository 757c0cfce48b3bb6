/**
 * The sink {@code vicinal} of Flink CDC's pipelines. Nothing else names this package, so the rest
 * of the connector runs without Flink CDC.
 */
@NullMarked
package io.vicinal.flink.cdc;

import org.jspecify.annotations.NullMarked;
