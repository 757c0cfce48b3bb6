@NullMarked
package io.vicinal.flink.columns;

import org.jspecify.annotations.NullMarked;
