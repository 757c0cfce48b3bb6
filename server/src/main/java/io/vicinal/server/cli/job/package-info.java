/** The command for jobs, and the wait for a job that another command has started. */
@NullMarked
package io.vicinal.server.cli.job;

import org.jspecify.annotations.NullMarked;
