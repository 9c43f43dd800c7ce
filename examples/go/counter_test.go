package counter

import (
	"crypto/rand"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
)

// newCounter gives a test a bucket of its own in the cluster that `sepiola test` has started.
func newCounter(t *testing.T) Counter {
	t.Helper()
	// Without it the SDK would go to AWS, with the developer's own keys.
	if os.Getenv("AWS_ENDPOINT_URL") == "" {
		t.Fatal("there is no cluster: run 'npx sepiola test -- go test ./...'")
	}
	settings, err := config.LoadDefaultConfig(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	counter := Counter{S3: s3.NewFromConfig(settings), Bucket: strings.ToLower(rand.Text()), Key: "invoices"}
	if _, err := counter.S3.CreateBucket(t.Context(), &s3.CreateBucketInput{Bucket: &counter.Bucket}); err != nil {
		t.Fatal(err)
	}
	return counter
}

func TestNobodyGetsANumberTwice(t *testing.T) {
	counter := newCounter(t)
	numbers := make([]int, 6)
	var all sync.WaitGroup
	for i := range numbers {
		all.Add(1)
		go func() {
			defer all.Done()
			var err error
			if numbers[i], err = counter.Next(t.Context()); err != nil {
				t.Error(err)
			}
		}()
	}
	all.Wait()
	slices.Sort(numbers)
	if !slices.Equal(numbers, []int{1, 2, 3, 4, 5, 6}) {
		t.Errorf("got %v", numbers)
	}
}

func TestAMissingBucketIsAnError(t *testing.T) {
	counter := newCounter(t)
	counter.Bucket = "missing"
	var refusal smithy.APIError
	if _, err := counter.Next(t.Context()); !errors.As(err, &refusal) || refusal.ErrorCode() != "NoSuchBucket" {
		t.Errorf("got %v", err)
	}
}
