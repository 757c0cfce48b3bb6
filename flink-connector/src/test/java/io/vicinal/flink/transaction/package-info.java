@NullMarked
package io.vicinal.flink.transaction;

import org.jspecify.annotations.NullMarked;
