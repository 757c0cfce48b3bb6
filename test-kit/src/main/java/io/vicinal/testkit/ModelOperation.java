package io.vicinal.testkit;

import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import java.util.List;
import java.util.SplittableRandom;

/**
 * What a {@link ModelRun} does. What an operation works on follows from its random generator and
 * from nothing that the operations before did, so that it means the same without them.
 */
enum ModelOperation {
  /** Some upserts and deletes in one write, now and then many. */
  WRITE(30) {
    @Override
    void run(Model model, SplittableRandom random) {
      int size = random.nextInt(20) == 0 ? random.nextInt(80) : random.nextInt(1, 6);
      model.write(model.mutations(size, random));
    }
  },
  /** So many upserts that a tail has a block of codes, even where half of the vectors are null. */
  LOAD(0) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.write(model.upserts(random.nextInt(1100, 1300), random));
      for (int i = 0; i < 5; i++) {
        EXACT_SEARCH.run(model, random);
      }
    }
  },
  DELETE(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.write(
          List.of(new Mutation.Delete(model.id(random)), new Mutation.Delete(model.id(random))));
    }
  },
  PATCH(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.write(List.of(model.patch(random), model.patch(random)));
    }
  },
  /** Merges around other changes, which may be of the same records. */
  MERGE(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      List<Mutation> changes = model.mutations(random.nextInt(3), random);
      changes.add(0, model.merge(random));
      changes.add(model.merge(random));
      model.write(changes);
    }
  },
  /** New chunks of a document, or none, if the collection has documents. */
  REPLACE(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.replacement(random).ifPresent(replace -> model.write(List.of(replace)));
    }
  },

  /** One change, which is made or refused. */
  CONDITIONAL_WRITE(5) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.writeConditionally(random);
    }
  },
  /** The next transaction of a writer, or one that it has committed. */
  COMMIT(8) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.commit(random);
    }
  },
  /** As users do: they scan for ids and delete these. */
  DELETE_BY_FILTER(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      Filter filter = FilterGenerator.any(model.schema(), random);
      model.write(
          model.scan(filter, Projection.ID_ONLY).stream()
              .limit(50)
              .map(VectorRecord::id)
              .<Mutation>map(Mutation.Delete::new)
              .toList());
    }
  },
  GET(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.get(List.of(model.id(random), model.id(random)), model.projection(random));
    }
  },
  SEARCH(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.search(model.nearest(random));
    }
  },
  EXACT_SEARCH(5) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.search(model.nearest(random).in(SearchMode.EXACT));
    }
  },
  FILTERED_SEARCH(10) {
    @Override
    void run(Model model, SplittableRandom random) {
      SearchRequest request = model.nearest(random);
      model.search(request.where(FilterGenerator.any(model.schema(), random)));
    }
  },
  BATCH_SEARCH(2) {
    @Override
    void run(Model model, SplittableRandom random) {
      SearchRequest request = model.nearest(random).in(SearchMode.EXACT);
      model.searchEach(request.where(FilterGenerator.any(model.schema(), random)), random);
    }
  },
  GROUPED_SEARCH(2) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.searchGroups(model.nearest(random).in(SearchMode.EXACT), random);
    }
  },
  SPARSE_SEARCH(5) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.searchSparse(random);
    }
  },
  SCAN(3) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.scan(FilterGenerator.any(model.schema(), random), model.projection(random));
    }
  },
  COUNT(3) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.count();
    }
  },
  FLUSH(2) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.flush();
    }
  },
  COMPACT(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.compact();
    }
  },
  /** Makes a snapshot, in place of one of that name. */
  SNAPSHOT(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.snapshot("s" + random.nextInt(3));
    }
  },
  /** Takes the collection back to a snapshot, if there is one of that name. */
  RESTORE(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.restore("s" + random.nextInt(3));
    }
  },
  /** Adds one of two columns, which is a vector field or an attribute. */
  ADD_COLUMN(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.add(SchemaGenerator.added("added " + random.nextInt(2), random));
    }
  },
  /** Adds, drops, renames, moves or widens columns and fields. */
  ALTER(3) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.alter(ChangeGenerator.any(model.schema(), random));
    }
  },
  /** A write through a handle from before an alteration. */
  FORMER_WRITE(8) {
    @Override
    void run(Model model, SplittableRandom random) {
      ModelOperation write = ValueGenerator.oneOf(List.of(WRITE, PATCH, MERGE, REPLACE), random);
      model.asFormerWriter(random, () -> write.run(model, random));
    }
  },
  REOPEN(1) {
    @Override
    void run(Model model, SplittableRandom random) {
      model.reopen();
    }
  };

  /** How often it is done, compared with others, where a run has no other wish. */
  final int weight;

  ModelOperation(int weight) {
    this.weight = weight;
  }

  /** Does it to the subject and to the exact database, and compares what both say. */
  abstract void run(Model model, SplittableRandom random);
}
