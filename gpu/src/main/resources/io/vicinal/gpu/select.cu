// Selects, for each query, the rows with the least keys from tiles of float16 products.
// Workspace.java defines the keys, and Selection.java the arguments.
//
// One warp serves one query. It appends each row below the query's bar to the query's buffer. When
// the buffer has twice the rows to keep, the warp lowers the bar and drops the rows above it. So
// the buffer always has exactly the rows below the bar, whatever their order and their ties.

constexpr int WARP = 32;
constexpr unsigned EVERY_LANE = ~0u;
constexpr int PACK = 8;       // Products in one load of 16 bytes.
constexpr int IN_FLIGHT = 4;  // Loads that a lane starts before it looks at the first.

struct alignas(16) Query {
  float weight;
  float bar;
  int visible;
  int count;
};

// As Candidates.java: a key as an int in float order, and twice the number of a row.
struct alignas(8) Candidate {
  int twiceRow;
  int key;
};

// Turns the bits of a float into an int of the same order, and back.
__device__ int flip(int bits) { return bits ^ ((bits >> 31) & 0x7fffffff); }

__device__ float widen(unsigned short half) {
  float number;
  asm("cvt.f32.f16 %0, %1;" : "=f"(number) : "h"(half));
  return number;
}

__device__ int lane() { return threadIdx.x % WARP; }

// Appends the candidates of those lanes that want it, and returns the new count.
__device__ int append(Candidate* buffer, int count, bool wanted, Candidate candidate) {
  unsigned lanes = __ballot_sync(EVERY_LANE, wanted);
  if (wanted) buffer[count + __popc(lanes & ((1u << lane()) - 1))] = candidate;
  return count + __popc(lanes);
}

// Lowers the bar to the least key that has more than `kept` candidates at or below it.
__device__ __noinline__ Query tighten(Candidate* buffer, Query query, int kept) {
  __syncwarp();
  int bar = -0x7fffffff - 1;
  for (unsigned step = 1u << 31; step; step /= 2) {
    int trial = bar + step;
    int below = 0;
    for (int i = lane(); i < query.count; i += WARP) below += buffer[i].key < trial;
    if (__reduce_add_sync(EVERY_LANE, below) <= kept) bar = trial;
  }
  int count = 0;
  for (int from = 0; from < query.count; from += WARP) {
    Candidate candidate = from + lane() < query.count ? buffer[from + lane()] : Candidate{0, bar};
    __syncwarp();
    count = append(buffer, count, candidate.key < bar, candidate);
  }
  return {query.weight, __int_as_float(flip(bar)), query.visible, count};
}

// `products` has `pitch` columns for each query, of which the first is that of the row `first`.
// With `results`, this is the last tile: each query gets its count and bar there, and its rows.
extern "C" __global__ void __launch_bounds__(128) select_rows(
    const uint4* __restrict__ products, const float4* __restrict__ biases, Query* queries,
    Candidate* buffers, Candidate* results, int queryCount, int first, int pitch, int kept) {
  int number = (blockIdx.x * blockDim.x + threadIdx.x) / WARP;
  if (number >= queryCount) return;
  Query query = queries[number];
  Candidate* buffer = buffers + number * (2 * kept + WARP * PACK);
  products += number * (pitch / PACK);
  biases += first / 4;
  int columns = min(pitch, query.visible - first);
  int lastPack = max(0, columns - 1) / PACK;

  for (int from = 0; from * PACK < columns; from += WARP * IN_FLIGHT) {
    uint4 loaded[IN_FLIGHT];
#pragma unroll
    for (int i = 0; i < IN_FLIGHT; i++) {
      loaded[i] = __ldcs(products + min(from + i * WARP + lane(), lastPack));
    }
#pragma unroll
    for (int i = 0; i < IN_FLIGHT; i++) {
      int pack = from + i * WARP + lane();
      float4 low = biases[2 * min(pack, lastPack)], high = biases[2 * min(pack, lastPack) + 1];
      float keys[PACK] = {low.x, low.y, low.z, low.w, high.x, high.y, high.z, high.w};
      unsigned pairs[PACK / 2] = {loaded[i].x, loaded[i].y, loaded[i].z, loaded[i].w};
      float least = query.bar;
#pragma unroll
      for (int j = 0; j < PACK; j++) {
        keys[j] = fmaf(-query.weight, widen(pairs[j / 2] >> (j % 2 * 16)), keys[j]);
        least = fminf(least, keys[j]);
      }
      if (!__any_sync(EVERY_LANE, least < query.bar)) continue;
#pragma unroll
      for (int j = 0; j < PACK; j++) {
        int column = pack * PACK + j;
        // Adding zero turns -0 into +0, which is equal as a float and must be so as an int.
        Candidate candidate{2 * (first + column), flip(__float_as_int(__fadd_rn(keys[j], 0)))};
        bool wanted = keys[j] < query.bar && column < columns;
        query.count = append(buffer, query.count, wanted, candidate);
      }
      if (query.count >= 2 * kept) query = tighten(buffer, query, kept);
    }
  }

  if (!results) {
    if (lane() == 0) queries[number] = query;
    return;
  }
  if (query.count > kept) query = tighten(buffer, query, kept);
  __syncwarp();
  Candidate* result = results + number * (kept + 1);
  for (int i = lane(); i <= query.count; i += WARP) {
    result[i] = i == 0 ? Candidate{query.count, __float_as_int(query.bar)} : buffer[i - 1];
  }
}
