// Package counter is the code under test: a number in an S3 object that many programs raise at once. It knows nothing of Sepiola.
package counter

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"
)

type Counter struct {
	S3          *s3.Client
	Bucket, Key string
}

// read returns the number and its ETag; 0 and nil before the first Next.
func (c Counter) read(ctx context.Context) (int, *string, error) {
	object, err := c.S3.GetObject(ctx, &s3.GetObjectInput{Bucket: &c.Bucket, Key: &c.Key})
	var missing *types.NoSuchKey
	if errors.As(err, &missing) {
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	defer object.Body.Close()
	var number int
	_, err = fmt.Fscan(object.Body, &number)
	return number, object.ETag, err
}

// Next returns a number that nobody else gets: it writes only if the object is still what it has read.
func (c Counter) Next(ctx context.Context) (int, error) {
	for {
		number, etag, err := c.read(ctx)
		if err != nil {
			return 0, err
		}
		put := &s3.PutObjectInput{Bucket: &c.Bucket, Key: &c.Key, Body: strings.NewReader(strconv.Itoa(number + 1)), IfMatch: etag}
		if etag == nil {
			put.IfNoneMatch = aws.String("*")
		}
		if _, err = c.S3.PutObject(ctx, put); !wasOvertaken(err) {
			return number + 1, err
		}
	}
}

func wasOvertaken(err error) bool {
	var refusal smithy.APIError
	return errors.As(err, &refusal) && (refusal.ErrorCode() == "PreconditionFailed" || refusal.ErrorCode() == "ConditionalRequestConflict")
}
